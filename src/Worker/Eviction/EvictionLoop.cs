using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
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
    private readonly OutsideVictims outside = new(CgroupLayout.Discover(), host.InstanceGroup);
    private readonly long began = time.GetTimestamp();
    private MemoryStalls? stalls;
    private MemorySample? peak;
    private MemoryGrowth growth = new();
    private MemoryPressureState pressure = new();

    /// <summary>The loop lowers the scores of new programs at this time. Null while no program is new.</summary>
    private TimeSpan? arrivalsDueAt;

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("eviction", time, log);
        using var kernelLog = OpenKernelLog();
        while (true)
        {
            var interval = RetryInterval;
            await work.TryAsync("watching the node's memory", async () => interval = await WatchAsync(work, kernelLog, stop), stop);
            await users.Events.Reported.WaitAsync(interval, time, stop);
        }
    }

    private KernelLog? OpenKernelLog()
    {
        try
        {
            return new();
        }
        catch (LinuxException refused)
        {
            log.KernelLogUnreadable(refused.Message);
            return null;
        }
    }

    /// <summary>Returns the time until the next sample.</summary>
    private async Task<TimeSpan> WatchAsync(LoopWork work, KernelLog? kernelLog, CancellationToken stop)
    {
        var killedOutside = outside.Find(kernelLog?.ReadNew() ?? []);
        var (sample, victims) = (ReadSample(), users.Events.TakeVictims().AddRange(killedOutside.Select(victim => victim.Name)));
        if (users.Events.HasArrivals)
            arrivalsDueAt ??= sample.At + OomScorePlan.ArrivalTime;
        var isDue = sample.At >= arrivalsDueAt || !victims.IsEmpty;
        var isThrashing = false;
        MemoryUser? evicted = null;
        if (stalls is null || isDue || ShortagePlan.NeedsUsers(stalls.Last, sample))
        {
            var observed = stalls = Observe(sample, victims);
            work.Try("setting OOM scores", () => scores.Reconcile(observed.Last, users.Events.Suspect));
            isThrashing = ShortagePlan.IsThrashing(observed);
            evicted = EvictionPlan.Choose(observed, users.Events.Suspect);
        }

        if (evicted is not null)
        {
            await users.EvictAsync(evicted, stop);
            log.Evicted(evicted.Name, evicted.Bytes >> 20, sample.Available >> 20);
            victims = victims.Add(evicted.Name);
            stalls = new(stalls.Last); // only new stalls count for the next eviction
        }

        Report(sample with { Users = stalls.Last.Users }, isThrashing, victims, killedOutside);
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
        var listed = sample with
        {
            Users = users.List(withStalls: sample.IsTight), FreeSwap = sampler.ReadFreeSwap(), TotalSwap = sampler.ReadTotalSwap(),
            DaemonBytes = Environment.WorkingSet,
        };
        if (!listed.Users.Any(user => user.IsNew))
            arrivalsDueAt = null;
        growth = SuspectPlan.Next(growth, listed, victims);
        users.Events.Suspect = growth.Suspect?.Name;
        users.Events.ArrivalScore = KillOrderPlan.ScoreArrival(listed, users.ReadLargestProcess);
        peak = MemoryPressurePlan.KeepPeak(peak, listed);
        return ShortagePlan.Next(stalls, listed);
    }

    private void Report(MemorySample sample, bool isThrashing, ImmutableList<string> victims, List<MemoryUser> killedOutside)
    {
        var before = pressure.Message;
        pressure = MemoryPressurePlan.Next(pressure, sample, isThrashing, victims);
        if (pressure.NeedsUsers)
        {
            var shown = victims.IsEmpty || peak is null ? sample : peak with { At = sample.At };
            pressure = MemoryPressurePlan.Describe(
                pressure, shown, [.. shown.Users, .. killedOutside, .. OutsidePrograms.List(host.InstanceGroup)]);
        }

        if (pressure.Message != before)
            host.Conditions.Set(ConditionTypes.MemoryPressure, "", pressure.Message);
    }
}
