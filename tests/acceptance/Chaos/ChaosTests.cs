using System.Diagnostics;
using Orchestrator.Tests.Acceptance.Chaos.Checking;
using Orchestrator.Tests.Acceptance.Chaos.Shop;

namespace Orchestrator.Tests.Acceptance.Chaos;

public sealed class ChaosTests
{
    [Fact]
    public async Task A_cluster_with_all_features_keeps_its_promises_through_operations_and_faults()
    {
        StockClient.Require();
        var settings = ChaosSettings.FromEnvironment();
        var steps = settings.ChooseSteps();
        ShopRun.Log($"ORCH_CHAOS_SEED={settings.Seed}");
        using var folder = new ShopFolder(Environment.GetEnvironmentVariable("ORCH_CHAOS_FAILOVER_AFTER"));
        await using var lab = await LabCluster.UpAsync(3, "--memory", "1g");
        await using var disks = await LabDisks.AttachAsync(lab);
        await Wait.UntilAsync(() => lab.AssertNodesReadyAsync("host1"));
        var before = Measure(lab).ToList();
        var cluster = new ShopCluster(lab, OrchBinary.Path, disks) { HasSharedFolder = true, HasAddressAndQuota = true };
        await using var run = await ShopRun.StartAsync(cluster, folder, copies: 1);

        var end = Period.Now + (60.0 * settings.Minutes);
        foreach (var (operation, target) in steps)
        {
            await run.StepAsync(operation, target);
            if (Period.Now > end)
                break;
        }

        await run.FinishAsync();
        var history = run.History;
        await run.Cluster.Orch.RunAsync("stack rm shop media");
        await Wait.UntilAsync(() =>
        {
            ShopRun.AssertValid(history with { Usages = [.. before.Zip(Measure(lab), (first, now) => first with { After = now.After })] });
            return Task.CompletedTask;
        });
    }

    /// <summary>The limits allow for the cluster's own features, which stay on, such as the link of WireGuard.</summary>
    private static IEnumerable<Usage> Measure(LabCluster lab)
    {
        foreach (var host in lab.Hosts)
        {
            Usage Count(string resource, long amount, long maxGrowth) => new(host, resource, amount, amount, maxGrowth);

            using var daemon = Process.GetProcessById(lab.DaemonPid(host));
            yield return Count("containers", Directory.GetDirectories($"{lab.DataRoot(host)}/containers").Length, maxGrowth: 0);
            yield return Count("links", Directory.GetDirectories($"/proc/{daemon.Id}/root/sys/class/net").Length, maxGrowth: 3);
            yield return Count("descriptors", daemon.HandleCount, maxGrowth: 100);
            yield return Count("MiB of memory", daemon.WorkingSet64 >> 20, maxGrowth: 150);
        }
    }
}
