using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Watches the node's memory, evicts one user at a time while the node is short of it, and owns the node's condition.</summary>
internal sealed class EvictionLoop(WorkerHost host, TimeProvider time, ILogger log)
{
    /// <summary>The time in which a killed program gives its memory back.</summary>
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(1);

    private readonly MemoryUsers users = host.Containers.Memory;
    private readonly MemorySampler sampler = new(CgroupLayout.Discover(), "/proc");
    private readonly long began = time.GetTimestamp();
    private MemoryTrend? trend;
    private MemoryPressureState pressure = new();

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("eviction", time, log);
        var scores = new OomScoreReconciler(users);
        while (true)
        {
            await work.TryAsync("watching the node's memory", () => WatchAsync(stop), stop);
            work.Try("setting OOM scores", () => scores.Reconcile(host.OwnedVolumes.ListUnwritten()));
            await users.Kills.Reported.WaitAsync(trend is null ? ExitTime : ShortagePlan.Interval(trend), time, stop);
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var (memory, killed) = (HostMemory.Read(), users.Kills.Take());
        var sample = new MemorySample(time.GetElapsedTime(began), memory.Total, memory.Available) { FollowsKill = killed is not null };
        var observed = trend = ShortagePlan.Next(trend, sampler.Complete(sample));
        var listed = observed.IsShort ? users.List(host.OwnedVolumes.ListUnwritten()) : null;
        var victim = listed is null ? null : EvictionPlan.Choose(listed, observed);
        if (observed.IsShort)
            trend = ShortagePlan.Restart(observed, victim is { Rank: < MemoryRank.Job } ? victim.Bytes : 0);
        if (victim is not null)
        {
            await users.EvictAsync(victim, stop);
            log.Evicted(victim.Name, victim.Bytes >> 20, memory.Available >> 20);
        }

        Report(observed, listed, victim?.Name ?? killed);
        if (victim is not null)
            await Task.Delay(ExitTime, time, stop);
    }

    /// <param name="listed">The users before an eviction; null if they were not listed.</param>
    private void Report(MemoryTrend observed, List<MemoryUser>? listed, string? victim)
    {
        var before = pressure.Message;
        pressure = MemoryPressurePlan.Next(pressure, observed, victim);
        if (pressure.NeedsUsers)
        {
            List<MemoryUser> all = [.. listed ?? users.List([]), .. OutsidePrograms.List(host.InstanceGroup)];
            pressure = MemoryPressurePlan.Describe(pressure, observed.Last, all, victim);
        }

        if (pressure.Message != before)
            host.Conditions.Set(ConditionTypes.MemoryPressure, "", pressure.Message);
    }
}
