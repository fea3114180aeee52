
namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Three servers that are no cluster: production, a spare one for a drill, and the one of the real recovery.</summary>
public sealed class DrillTests
{
    [Fact]
    public async Task A_drill_beside_production_changes_no_backup_and_the_recovery_gets_productions_last_one()
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("swarm-password"), "the password of the swarm");
        await File.WriteAllTextAsync(folder.At("password"), LabPostgres.Password);
        await using var lab = await LabCluster.UpAsync(3, "--apart");
        var (production, drill, recovery) = (lab.Orch("host1"), lab.Orch("host2"), lab.Orch("host3"));
        await production.RunAsync($"swarm init --advertise-addr {lab.Address("host1")}");
        await production.RunAsync($"secret create swarm {folder.At("swarm-password")}");
        await production.RunAsync($"swarm update --backup-to {folder.At("swarm")} --backup-password swarm --backup-schedule '* * * * *'");
        await lab.LoadProgramsAsync(LabPostgres.Image);
        await DeployAsync(lab, folder);
        await QueryAsync(production, "create table orders as select 1 as id");
        await BackUpAsync(production);

        await RestoreAsync("host2");
        Assert.Equal("1", await QueryAsync(drill, "select sum(id) from orders"));
        await QueryAsync(drill, "insert into orders values (100)");
        await drill.RefusedAsync("swarm backup", "orch swarm resume");
        await drill.RefusedAsync("volume backup shop", "orch swarm resume");
        Assert.Contains("ClusterPaused", (await drill.TryAsync("problems")).Output, StringComparison.Ordinal);

        await QueryAsync(production, "insert into orders values (2)");
        await BackUpAsync(production);
        await lab.PowerOffAsync("host1");
        var saved = ListSnapshots();
        await Wait.SecondsAsync(65); // both schedules are due in each minute
        Assert.Equal(saved, ListSnapshots());
        await lab.PowerOffAsync("host2");

        await RestoreAsync("host3");
        await recovery.RunAsync("swarm resume");
        Assert.Equal("3", await QueryAsync(recovery, "select sum(id) from orders"));
        await BackUpAsync(recovery);

        string[] ListSnapshots() => [.. Directory.GetFiles(folder.At("swarm/snapshots")), .. Directory.GetFiles(folder.At("data/snapshots"))];

        async Task RestoreAsync(string host)
        {
            await lab.Orch(host).ShowsAsync(
                $"swarm restore --from {folder.At("swarm")} --passphrase-file {folder.At("swarm-password")} --advertise-addr {lab.Address(host)}",
                "orch swarm resume");
            await lab.Orch(host).RunAsync($"volume restore --node {host} shop");
        }
    }

    private static Task<string> QueryAsync(CommandRunner orch, string sql) =>
        orch.EventuallyAsync($"exec shop_db psql -h 127.0.0.1 -U app -d postgres -qXAt -c '{sql}'");

    private static async Task BackUpAsync(CommandRunner orch)
    {
        await orch.RunAsync("volume backup shop");
        await orch.RunAsync("swarm backup");
    }

    private static Task DeployAsync(LabCluster lab, ScratchFolder folder) => lab.DeployAsync("host1", "shop", $$"""
        services:
          db:
            image: {{LabPostgres.Image}}
            environment: {POSTGRES_USER: app, POSTGRES_DB: postgres, POSTGRES_HOST_AUTH_METHOD: trust, POSTGRES_INITDB_ARGS: --locale=C}
            volumes: [data:/var/lib/postgresql/data]
        volumes:
          data: {x-orch: {backup: {to: {{folder.At("data")}}, password: password, schedule: "* * * * *"} } }
        secrets:
          password: {file: {{folder.At("password")}} }
        """, "--resolve-image", "never");
}
