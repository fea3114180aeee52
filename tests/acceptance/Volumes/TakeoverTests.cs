using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>PostgreSQL on two machines, each of which takes over once. The commands are those of the messages.</summary>
public sealed class TakeoverTests
{
    [Fact]
    public async Task A_worker_takes_over_with_its_standby_copies_and_the_former_manager_returns_without_a_write()
    {
        await using var lab = await LabCluster.UpAsync(2);
        var (first, second) = (lab.Orch("host1"), lab.Orch("host2"));
        await first.RunAsync("node update --availability pause host2");
        await using var database = await LabPostgres.DeployAsync(lab, "{copies: 1, every: 2s}", image: "postgres:17");
        await first.RunAsync("node update --availability active host2");
        await first.ExitsAsync("what-if --lose host1", 3, "orch node update --label-add orch.takeover=true host2");
        await first.RunAsync("node update --label-add orch.takeover=true host2");
        await second.RefusedAsync("swarm takeover --force", "still has a session");

        // The manager with the data is lost, and comes back believing that it leads.
        await LoseAsync(lab, database, "host1", "host2");
        await second.ShowsAsync("swarm takeover --force", $"orch swarm join {lab.Address("host2")}:2377");
        await database.AcceptReportedGapAsync();
        await database.WritesAsync();
        await RejoinAsync(lab, "host1", "host2");
        await database.UntilAsync(
            "the former data is kept", one => one.Volume.FormerCopies is [{ Kind: FormerCopyKind.Diverged, KeptAs: not null }]);

        // The new manager is lost while the data is on its worker, which freezes it until the takeover.
        await second.RunAsync("node update --label-add orch.takeover=true host1");
        await second.RunAsync($"volume move {LabPostgres.Data} host1");
        await database.WritesAsync();
        await second.ExitsAsync("what-if --lose host2", 3, "pg_db would freeze on host1");
        await LoseAsync(lab, database, "host2", "host1");
        await first.EventuallyAsync("ps", @"Up .* \(Frozen\)");
        await first.EventuallyAsync("info", "has no lease, so this node has frozen pg_db");
        await first.RunAsync("swarm takeover --force");
        await database.WritesAsync();
        await RejoinAsync(lab, "host2", "host1");

        await database.CopiedAsync();
        await database.CheckAsync();
    }

    [Fact]
    public async Task A_third_node_follows_the_takeover_and_keeps_its_replica()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        var (first, second, third) = (lab.Orch("host1"), lab.Orch("host2"), lab.Orch("host3"));
        await first.RunAsync("service create --name mailer --init --constraint node.hostname==host3 busybox:latest sleep 1d");
        await first.RunAsync("node update --label-add orch.takeover=true host2");
        var container = await third.RunAsync("ps --quiet");
        await Wait.SecondsAsync(3); // the copy of the state follows within a second

        await lab.PowerOffAsync("host1");
        await second.EventuallyAsync("swarm takeover --force");

        await second.EventuallyAsync("node ls --format {{.Hostname}}={{.Status}}", "host3=Ready");
        await third.EventuallyAsync("info --format '{{json .Swarm.RemoteManagers}}'", lab.Address("host2"));
        Assert.Equal(container, await third.RunAsync("ps --quiet"));
    }

    [Fact]
    public async Task The_reported_gap_covers_the_writes_of_a_manager_that_was_only_cut_off()
    {
        await using var lab = await LabCluster.UpAsync(2);
        var (first, second) = (lab.Orch("host1"), lab.Orch("host2"));
        await first.RunAsync("node update --availability pause host2");
        await using var database = await LabPostgres.DeployAsync(lab, "{copies: 1, every: 2s}");
        await first.RunAsync("node update --availability active --label-add orch.takeover=true host2");
        await database.CopiedAsync();
        await database.CopiedAsync();

        await lab.CutAsync("host1", "host2");
        await second.EventuallyAsync("swarm takeover --force");
        await Wait.SecondsAsync(3);
        var late = TimeProvider.System.GetUtcNow();
        await database.QueryAsync("create table written_on_the_former_manager ()");
        await lab.HealAsync();

        database.Manager = "host2";
        await first.EventuallyAsync($"swarm join {lab.Address("host2")}:2377");
        await database.UntilAsync("the longer gap", one => one.Volume.Name != LabPostgres.Log || one.Volume.MissingUntil() >= late);
    }

    private static async Task LoseAsync(LabCluster lab, LabPostgres database, string manager, string worker)
    {
        await database.CopiedAsync();
        await database.CopiedAsync(); // by now the worker's copy of the state has the one before
        await lab.PowerOffAsync(manager);
        database.Manager = worker;
        await Shell.EventuallyAsync(
            "the advice", async () => (await lab.Orch(worker).TryAsync("problems")).Output,
            text => text.Contains("orch swarm takeover", StringComparison.Ordinal));
    }

    private static async Task RejoinAsync(LabCluster lab, string former, string successor)
    {
        var join = $"swarm join {lab.Address(successor)}:2377";
        await lab.PowerOnAsync(former);
        await lab.Orch(former).RefusedAsync("node ls", $"orch {join}");
        Assert.Empty(await lab.Orch(former).LinesAsync("ps --quiet"));
        await lab.Orch(former).ShowsAsync(join, "as a worker");
    }
}
