using System.Runtime;

namespace Orchestrator.Linux;

/// <summary>
/// Returns memory to the host after a burst of work. Without this the garbage collector keeps a burst's memory until the next burst, which
/// an idle process may never have. The collection takes tens of milliseconds, but the process is idle then.
/// </summary>
public static class IdleMemoryTrimmer
{
    /// <summary>The small work that counts as a burst in the daemon. Heartbeats alone add up to this in minutes.</summary>
    private const long DaemonBurst = 4 << 20;

    /// <summary>
    /// The same for the shim, which allocates nothing while idle and little when busy. Starting containers costs it memory of the C heap,
    /// which is trimmed at the same time.
    /// </summary>
    public const long ShimBurst = 1 << 20;

    /// <summary>
    /// A larger heap is first collected in the background, and left at that if it stays large: compacting a million tasks would stop a
    /// manager for seconds.
    /// </summary>
    private const long MaxBlockingHeap = 64 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>Checks every two seconds until cancelled.</summary>
    public static Task RunAsync(long burst, TimeProvider time, CancellationToken stop) => RunAsync(burst, maxBusyHeap: 0, time, stop);

    /// <summary>
    /// Also compacts a small heap once a minute of steady work. The background collector never compacts, so a daemon without a pause would
    /// grow for as long as it works. Proxy and shim have users' traffic waiting, and are not stopped for that.
    /// </summary>
    public static Task RunForDaemonAsync(TimeProvider time, CancellationToken stop) => RunAsync(DaemonBurst, MaxBlockingHeap, time, stop);

    private static async Task RunAsync(long burst, long maxBusyHeap, TimeProvider time, CancellationToken stop)
    {
        // The collector then compacts the whole heap only when memory runs out, and not when it is fragmented.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        var detector = new IdleDetector(burst);
        var live = 0L;
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var hasBurstEnded = detector.HasBurstEnded(GC.GetTotalAllocatedBytes(), live);
            if (detector.IsSteady && GC.GetGCMemoryInfo() is var last && last.HeapSizeBytes - last.FragmentedBytes < maxBusyHeap)
                Compact();
            if (!hasBurstEnded)
                continue;
            if (GC.GetTotalMemory(forceFullCollection: false) > MaxBlockingHeap)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
                await timer.WaitForNextTickAsync(stop);
            }

            live = GC.GetTotalMemory(forceFullCollection: false);
            if (live > MaxBlockingHeap)
                continue;
            Compact();
            ProgramPages.Release();
        }
    }

    private static void Compact()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        CurrentProcess.TrimHeap();
    }
}
