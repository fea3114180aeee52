namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary><c>examples/stacks/postgres-pitr.yml</c>, by the guide's section and by the commands at the head of the file.</summary>
public sealed class PointInTimeTests
{
    private const string Page = "docs/guide/databases.md";

    [Fact]
    public async Task A_dropped_table_is_recovered_to_the_second_before()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await lab.LoadProgramsAsync("postgres:17");
        var orch = lab.Orch();
        var reader = CommandRunner.Machine.With($"env -C {work.Path} HOME={work.Path} EXAMPLES={Checkout.At("examples")} "
            + $"ORCH_HOST=unix://{lab.Socket("host1")} PATH={Path.GetDirectoryName(lab.Program)}:/usr/bin:/bin");
        var section = (await File.ReadAllTextAsync(Checkout.At(Page))).Split("\n## ")
            .Single(text => text.StartsWith("Recover to a point in time", StringComparison.Ordinal));

        await PageScript.FollowTextAsync(reader, Page, section[..section.LastIndexOf("<!-- test:", StringComparison.Ordinal)], work);

        var sql = orch.With("exec pg_db psql -Atc");
        await sql.RunAsync("'insert into orders values (1001)'");
        var before = await sql.RunAsync("'select now()'");
        await sql.RunAsync("'drop table orders'");
        await orch.RefusedAsync("service run pg_backup -- dump-at '2001-01-01 00:00:00+00'", "unable to find backup set");
        var tomorrow = await sql.RunAsync("\"select now() + interval '1 day'\"");
        await orch.RefusedAsync($"service run pg_backup -- dump-at '{tomorrow}'", "before configured recovery target");
        await orch.RunAsync("exec pg_db pgbackrest check");
        await orch.RunAsync("service scale pg_db=0");
        await orch.RunAsync($"service run pg_backup -- pgbackrest restore --delta --type=time --target='{before}' --target-action=promote");
        await orch.RunAsync("service scale pg_db=1");
        await sql.EventuallyAsync("'select count(*), pg_is_in_recovery() from orders'", @"^1001\|f$");
        await orch.RunAsync("service run pg_backup");
        await orch.RunAsync("stack rm --volumes --force pg");
    }
}
