using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Watches the node's memory, keeps the OOM scores, evicts one user at a time, and owns the node's condition.</summary>
internal sealed class EvictionLoop(WorkerHost host, TimeProvider time, ILogger log)
{
    /// <summary>The time in which a killed program gives its memory back.</summary>
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly MemoryUsers users = host.Containers.Memory;
    private readonly OomScoreReconciler scores = new(host.Containers.Memory);
    private readonly MemorySampler sampler = new(CgroupLayout.Discover(), "/proc");
    private readonly long began = time.GetTimestamp();
    private MemoryStalls? stalls;
    private MemoryGrowth growth = new();
    private MemoryPressureState pressure = new();

    /// <summary>The loop lowers the scores of new programs at this time. Null while no program is new.</summary>
    private TimeSpan? arrivalsDueAt;

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("eviction", time, log);
        while (true)
        {
            var interval = RetryInterval;
            await work.TryAsync("watching the node's memory", async () => interval = await WatchAsync(work, stop), stop);
            await users.Events.Reported.WaitAsync(interval, time, stop);
        }
    }

    /// <summary>Returns the time until the next sample.</summary>
    private async Task<TimeSpan> WatchAsync(LoopWork work, CancellationToken stop)
    {
        var (sample, victims) = (ReadSample(), users.Events.TakeVictims());
        if (users.Events.HasArrivals)
            arrivalsDueAt ??= sample.At + OomScorePlan.ArrivalTime;
        var isDue = sample.At >= arrivalsDueAt || !victims.IsEmpty;
        var isShort = false;
        MemoryUser? evicted = null;
        if (stalls is null || isDue || ShortagePlan.NeedsUsers(stalls.Last, sample))
        {
            var observed = stalls = Observe(sample, victims);
            work.Try("setting OOM scores", () => scores.Reconcile(observed.Last.Users, users.Events.Suspect));
            isShort = ShortagePlan.IsShort(observed);
            evicted = EvictionPlan.Choose(observed, users.Events.Suspect);
        }

        if (evicted is not null)
        {
            await users.EvictAsync(evicted, stop);
            log.Evicted(evicted.Name, evicted.Bytes >> 20, sample.Available >> 20);
            victims = victims.Add(evicted.Name);
            stalls = new(stalls.Last); // only new stalls count for the next eviction
        }

        Report(sample with { Users = stalls.Last.Users }, isShort, victims);
        if (evicted is not null)
            await Task.Delay(ExitTime, time, stop);
        var interval = ShortagePlan.Interval(stalls.Last, sample);
        return arrivalsDueAt is { } due && due - sample.At < interval ? due - sample.At : interval;
    }

    private MemorySample ReadSample()
    {
        var memory = HostMemory.Read();
        var sample = new MemorySample(time.GetElapsedTime(began), memory.Total, memory.Available);
        return sample.IsTight ? sample with { Stalled = sampler.ReadStall() } : sample;
    }

    private MemoryStalls Observe(MemorySample sample, ImmutableList<string> victims)
    {
        users.Events.ClearArrivals();
        arrivalsDueAt = sample.At + RetryInterval;
        var listed = sample with { Users = users.List(withStalls: sample.IsTight), FreeSwap = sampler.ReadFreeSwap() };
        if (!listed.Users.Any(user => user.IsNew))
            arrivalsDueAt = null;
        growth = SuspectPlan.Next(growth, listed, victims);
        users.Events.Suspect = growth.Suspect?.Name;
        return ShortagePlan.Next(stalls, listed);
    }

    private void Report(MemorySample sample, bool isShort, ImmutableList<string> victims)
    {
        var before = pressure.Message;
        pressure = MemoryPressurePlan.Next(pressure, sample, isShort, victims);
        if (pressure.NeedsUsers)
            pressure = MemoryPressurePlan.Describe(pressure, sample, [.. sample.Users, .. OutsidePrograms.List(host.InstanceGroup)]);
        if (pressure.Message != before)
            host.Conditions.Set(ConditionTypes.MemoryPressure, "", pressure.Message);
    }
}
