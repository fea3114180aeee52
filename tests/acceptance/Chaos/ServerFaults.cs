using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos;

/// <summary>The faults of a small server: it lacks memory or space, its disk fails or goes back in time, or it has a clone.</summary>
internal static class ServerFaults
{
    private const string Leak =
        "mkfifo /dev/shm/f; while :; do dd if=/dev/zero bs=32M count=1 1<>/dev/shm/f & usleep 500000; done";

    /// <summary>It slows down as the disk fills, and allocates blocks without writing them, which spares the machine's disk.</summary>
    private const string Fill =
        "i=0; while :; do i=$((i + 1)); fallocate -l $(($(stat -f -c %a /) * 512)) /cache$i; sleep 1; done";

    internal static ImmutableArray<Operation> All { get; } =
    [
        new("leak-memory", Impact.None, (run, host) => RunUntilNamedAsync(run, host, "leak", Leak, "memory")),
        new("fill-disk", Impact.None, (run, host) => RunUntilNamedAsync(run, host, "filler", Fill, "disk")),
        new("exceed-quota", Impact.None, ExceedQuotaAsync),
        new("stall-disk", Impact.None, (run, host) => run.Cluster.Disks.FreezeAsync(host, () => Wait.SecondsAsync(4))),
        new("hang-disk", Impact.Fault, (run, host) => run.Cluster.Disks.FreezeAsync(host, () => WaitForFencingAsync(run, host))),
        new("read-only-disk", Impact.Fault, TurnReadOnlyAsync),
        new("restore-disk", Impact.Fault, RestoreSnapshotAsync) { LosesDisk = true },
        new("clone", Impact.None, CloneAsync),
    ];

    private static async Task RunUntilNamedAsync(ShopRun run, string host, string service, string script, string resource)
    {
        var orch = run.Cluster.Orch;
        await orch.RunAsync(
            $"service create --detach --init --name {service} --constraint node.hostname=={host} host1:5000/shop/app:1 sh -c '{script}'");
        await WaitForProblemAsync(run, $"node {host}[^\n]*{resource}.*{service}");
        await Wait.SecondsAsync(15);
        await orch.RunAsync($"service rm {service}");
    }

    /// <summary>Another deployer's writer is paused, and the shop goes on.</summary>
    private static async Task ExceedQuotaAsync(ShopRun run, string host)
    {
        var orch = run.Cluster.Orch;
        await orch.RunAsync("user create eve --role deployer --stack greedy --quota disk=5m");
        await orch.RunAsync(
            $"service create --detach --init --name greedy_app --label com.docker.stack.namespace=greedy --constraint node.hostname=={host} "
            + "host1:5000/shop/app:1 sh -c 'while head -c 1m /dev/zero >>/cache; do sleep 0.5; done'");
        await run.Cluster.On(host).EventuallyAsync("ps --filter status=paused --format {{.Names}}", @"^greedy_app\S+$");
        await orch.RunAsync("service rm greedy_app");
        await orch.RunAsync("user rm eve");
    }

    private static async Task WaitForFencingAsync(ShopRun run, string host)
    {
        await WaitForProblemAsync(run, $"node {host}[^\n]*disk");
        await run.Recovery.WaitForTakeoverAsync(host);
    }

    private static async Task TurnReadOnlyAsync(ShopRun run, string host)
    {
        await run.Cluster.Disks.TurnReadOnlyAsync(host);
        await WaitForFencingAsync(run, host);
        await run.Cluster.CutPowerAsync([host], () => Task.CompletedTask);
    }

    /// <summary>The host is back before any failover, with data that is older than its standby's.</summary>
    private static async Task RestoreSnapshotAsync(ShopRun run, string host)
    {
        await run.Cluster.Disks.TakeSnapshotAsync(host);
        await run.Stack.DeployAsync(version => version with { Web = version.Web + 1 });
        await run.Recovery.WaitAsync();
        await run.Cluster.CutPowerAsync([host], () =>
        {
            run.Cluster.Disks.RestoreSnapshot(host);
            return Task.CompletedTask;
        });
    }

    private static async Task CloneAsync(ShopRun run, string host)
    {
        await run.Cluster.Disks.TakeSnapshotAsync(host);
        await using var clone = await LabClone.StartAsync(run.Cluster.Lab, host, run.Cluster.Disks.SnapshotOf(host));
        await run.Cluster.UnlockAsync(clone.Orch);
        await WaitForProblemAsync(run, clone.Address);
        await run.Recovery.WaitAsync();
        await clone.Orch.ShowsAsync("ps --quiet", "^$");
    }

    private static Task WaitForProblemAsync(ShopRun run, string pattern) =>
        Wait.UntilAsync(async () => Assert.Matches($"(?s){pattern}", (await run.Cluster.Orch.TryAsync("problems")).Output));
}
