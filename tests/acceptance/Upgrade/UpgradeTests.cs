using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Acceptance.Chaos;
using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;

namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>The last release sets up the chaos test's shop on three managers and the worker host4. That test's checker judges.</summary>
[Collection(nameof(UpgradesUnderRequests))]
public sealed class UpgradeTests
{
    private static readonly Operation Move = Operations.Named("move");

    /// <summary>
    /// All other hosts are standbys, and a step ends only when each has new rows of both volumes on its disk. So the store's host decides
    /// which release sends copies to the other.
    /// </summary>
    [Fact]
    public async Task The_last_release_is_upgraded_node_by_node_under_requests_and_loses_no_write()
    {
        using var work = new ScratchFolder();
        using var folder = new ShopFolder();
        await using var lab = await LabCluster.PlanAsync();
        await lab.Control(ReleasedBinary.Path, "up").RunAsync("4 --managers 3");
        var command = await lab.PrepareUpgradeAsync(work);
        var cluster = new ShopCluster(lab, ReleasedBinary.Path, disks: null);
        await cluster.Orch.RunAsync("node update --availability pause host4"); // the store begins on a manager
        await using var run = await ShopRun.StartAsync(cluster, folder, copies: 3);
        await cluster.Orch.RunAsync("node update --availability active host4");
        await run.StepAsync(Operations.Named("backup"), "primary");

        // Under an old leader: from old to new, then from new to old.
        await run.StepAsync(Upgrade(command, "host4", "host4"), "host4");
        await run.StepAsync(Move, "host4");

        // Under a new leader: from new to old, then from old to new.
        await run.StepAsync(Upgrade(command, "host1 host2", "host1", "host2"), "host1");
        while ((await lab.RolesAsync()).Leader == "host3")
            await run.StepAsync(Operations.Named("restart-daemon"), "host3");
        await run.StepAsync(Move, "host3");
        await run.StepAsync(Operations.Named("deploy-web"), "primary");

        // The primary comes last. The repository and the replicas that the old release has begun stay in use.
        await run.StepAsync(Upgrade(command, "--all", "host3"), "host3");
        await run.StepAsync(Operations.Named("backup"), "primary");
        await run.StepAsync(Operations.Named("lose-host"), "primary");
        await run.FinishAsync();
    }

    /// <param name="hosts">The hosts that the command has to upgrade.</param>
    private static Operation Upgrade(CommandRunner command, string arguments, params string[] hosts) =>
        new("upgrade", Impact.None, async (run, _) =>
        {
            var runs = run.Folder.ReadStoreRuns().Count();

            var text = await command.RunAsync(arguments);

            ShopRun.Log(text);
            Assert.Equal(hosts, run.Cluster.Hosts.Where(host => text.Contains($"{host}: is back", StringComparison.Ordinal)));
            foreach (var host in hosts)
            {
                run.Cluster.Binaries[host] = OrchBinary.Path;
                Assert.Equal(Release.Version, await run.Cluster.On(host).RunAsync("version --format {{.Server.Version}}"));
            }

            Assert.True(runs == run.Folder.ReadStoreRuns().Count(), "the upgrade has replaced the store's container");
        });
}
