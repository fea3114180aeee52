using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary><c>examples/stacks/postgres-sync.yml</c>, by the commands at its head.</summary>
public sealed class SynchronousReplicationTests
{
    private const string Writer = "export PGPASSWORD=$(cat /run/secrets/db_password); i=1; "
        + "while psql -qh primary -c \"insert into rows values ($i)\"; do echo $i >>/tmp/acknowledged; i=$((i + 1)); done";

    [Fact]
    public async Task The_promoted_standby_has_every_row_that_the_lost_primary_has_acknowledged()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        await lab.LoadProgramsAsync("postgres:17");
        var orch = lab.Orch();
        await orch.RunAsync("node update --label-add pg=primary host2");
        await orch.RunAsync("node update --label-add pg=standby host3");
        await orch.RunAsync("stack env set --generate pg DB_PASSWORD");
        await orch.RunAsync($"stack deploy -c {Checkout.At("examples/stacks/postgres-sync.yml")} pg");
        await orch.EventuallyAsync("exec pg_primary psql -Atc 'select sync_state from pg_stat_replication'", "^sync$");
        await orch.RunAsync("exec pg_primary psql -c 'create table rows (id int)'");
        await orch.RunAsync($"exec -d pg_standby sh -c '{Writer}'");
        await orch.EventuallyAsync("exec pg_standby tail -n 1 /tmp/acknowledged", @"^\d\d");

        (await lab.LabAsync("stop", "host2")).Succeeded();
        await orch.RunAsync("service rm pg_primary");
        await orch.ShowsAsync("exec pg_standby psql -Atc 'select pg_promote()'", "^t$");

        var acknowledged = int.Parse(await orch.EventuallyAsync("exec pg_standby tail -n 1 /tmp/acknowledged"), CultureInfo.InvariantCulture);
        await orch.ShowsAsync($"exec pg_standby psql -Atc 'select count(*) from rows where id <= {acknowledged}'", $"^{acknowledged}$");
        await orch.RunAsync("exec pg_standby psql -c 'insert into rows values (0)'");
    }
}
