using Orchestrator.Tests.Acceptance.Chaos;
using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;

namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>The shop of the last release runs on three managers with autolock, and on a worker.</summary>
[Collection(nameof(UpgradesUnderRequests))]
public sealed class InterruptedUpgradeTests
{
    [Fact]
    public async Task An_upgrade_that_is_killed_while_the_clients_manager_restarts_is_repeated_and_fails_no_request()
    {
        using var work = new ScratchFolder();
        using var folder = new ShopFolder();
        await using var lab = await LabCluster.PlanAsync();
        await lab.Control(ReleasedBinary.Path, "up").RunAsync("4 --managers 3");
        var upgrade = await lab.PrepareUpgradeAsync(work);
        var cluster = new ShopCluster(lab, ReleasedBinary.Path, disks: null);
        await using var run = await ShopRun.StartAsync(cluster, folder, copies: 1);
        const string Settings = "info --format '{{.Swarm.Cluster.Spec.Dispatcher.HeartbeatPeriod}} {{len .Swarm.Cluster.Spec.Labels}}'";
        var before = await cluster.Orch.RunAsync(Settings);

        await run.StepAsync(new Operation("upgrade", Impact.None, InterruptAndRepeatAsync), "host1");

        await run.FinishAsync();
        Assert.Equal(before, await cluster.Orch.RunAsync(Settings));
        Assert.Single(folder.ReadStoreRuns());
        foreach (var host in lab.Hosts)
            Assert.DoesNotContain("are frozen", await lab.Inside(host).RunAsync("cat /run/orch/shim.log"), StringComparison.Ordinal);

        async Task InterruptAndRepeatAsync(ShopRun shop, string host)
        {
            // The client dies when its manager's daemon is asked to stop. The installation goes on without it.
            await lab.Inside(host).RunAsync(
                $"sed -i 's|^    kill .$pid.$|touch {work.At("stopping")}; sleep 2; &|' /usr/bin/systemctl");
            var laptop = lab.Inside("switch");
            var client = await laptop.SpawnAsync($"{string.Join(' ', upgrade.Prefix.Skip(laptop.Prefix.Length))} {host}");
            await CommandRunner.Machine.EventuallyAsync($"test -e {work.At("stopping")}");
            await laptop.RunAsync($"sh -c 'kill -KILL -{client}'");
            await cluster.On(host).EventuallyAsync("info --format {{.Swarm.LocalNodeState}}", "locked");

            var text = await upgrade.RunAsync("--all");

            ShopRun.Log(text);
            Assert.Matches("(?s)host1: is unlocked.*4 nodes run the program", text);
        }
    }
}
