using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Usage;

/// <summary>
/// Keeps this node's samples of the last hour, in memory only. One loop takes them, and any thread may read them. A host outside a cluster
/// takes none.
/// </summary>
/// <param name="read">Reads the counters, and gives them the time that it is passed.</param>
internal sealed class UsageSampler(Func<bool> isInCluster, Func<TimeSpan, UsageCounters> read, TimeProvider time)
{
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    internal static readonly TimeSpan Window = TimeSpan.FromHours(1);

    private readonly long started = time.GetTimestamp();
    private volatile ImmutableList<UsageSample> samples = [];
    private UsageCounters? previous;

    /// <summary>The oldest first.</summary>
    internal IReadOnlyList<UsageSample> Samples => samples;

    /// <summary>The reading of the newest sample.</summary>
    internal UsageCounters? Latest => Volatile.Read(ref previous);

    /// <summary>The present on the clock of the samples.</summary>
    internal TimeSpan Now => time.GetElapsedTime(started);

    internal async Task RunAsync(ILogger log, CancellationToken stop)
    {
        var work = new LoopWork("usage", time, log);
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stop))
            work.Try("sampling the usage", TakeSample);
    }

    internal void TakeSample()
    {
        if (!isInCluster())
        {
            (previous, samples) = (null, []);
            return;
        }

        var counters = read(Now);
        if (previous is not null)
            samples = samples.RemoveAll(old => counters.At - old.At >= Window).Add(UsageSamplePlan.Between(previous, counters));
        previous = counters;
    }
}
