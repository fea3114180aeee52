using System.Runtime;
using System.Runtime.InteropServices;

namespace Orchestrator.Tests.Acceptance.Budgets.Collector;

/// <summary>Asks for a background collection, and prints what the collector made of it.</summary>
internal static partial class Program
{
    private const int ProcessCpuClock = 2, ThreadCpuClock = 3;

    private static void Main(string[] args) => Console.WriteLine(args is ["kind"] ? KindOfFirstCollection() : $"{MaxWait()}");

    /// <summary>The first collection has to start the collector's thread, as does every one after some idle time.</summary>
    private static string KindOfFirstCollection()
    {
        var heap = CreateOldObjects(500_000); // a very small heap is always collected in the foreground
        var isInBackground = StartCollection();
        GC.KeepAlive(heap);
        return isInBackground ? "background" : "blocking";
    }

    /// <summary>The largest part of a background collection for which a collection of young objects waits, in percent.</summary>
    /// <remarks>It is measured in the CPU time of the collector's thread, so other programs do not change it.</remarks>
    private static long MaxWait()
    {
        var heap = CreateOldObjects(5_000_000); // marking them takes far longer than the kernel lets a thread run at a time
        long start, earlierCollections;
        do
        {
            start = CollectorsCpuTime();
            earlierCollections = GC.CollectionCount(0);
        }
        while (!StartCollection());

        var before = start;
        var maxWait = 0L;
        var hasEnded = false;
        while (!hasEnded)
        {
            GC.KeepAlive(new byte[50_000]); // GC.Collect would always wait for the end
            hasEnded = GC.GetGCMemoryInfo(GCKind.Background).Index > earlierCollections;
            var now = CollectorsCpuTime();
            maxWait = Math.Max(maxWait, now - before);
            before = now;
        }

        GC.KeepAlive(heap);
        return 100 * maxWait / (before - start);
    }

    /// <summary>Returns whether the collection runs in the background.</summary>
    private static bool StartCollection()
    {
        var lastBlocking = GC.GetGCMemoryInfo(GCKind.FullBlocking).Index;
        GC.Collect(2, GCCollectionMode.Forced, blocking: false);
        return GC.GetGCMemoryInfo(GCKind.FullBlocking).Index == lastBlocking;
    }

    /// <summary>Starts no background collection.</summary>
    private static Link? CreateOldObjects(int count)
    {
        GCSettings.LatencyMode = GCLatencyMode.Batch;
        Link? first = null;
        for (var made = 0; made < count; made++)
            first = new(first);
        GC.Collect(1);
        GC.Collect(1);
        GCSettings.LatencyMode = GCLatencyMode.Interactive;
        return first;
    }

    /// <summary>No other thread of this program has work.</summary>
    private static long CollectorsCpuTime() => Nanoseconds(ProcessCpuClock) - Nanoseconds(ThreadCpuClock);

    private static unsafe long Nanoseconds(int clock)
    {
        var time = stackalloc long[2];
        _ = clock_gettime(clock, time);
        return (time[0] * 1_000_000_000) + time[1];
    }

    [LibraryImport("libc")]
    private static unsafe partial int clock_gettime(int clock, long* time);

    private sealed class Link(Link? next)
    {
        internal Link? Next => next;
    }
}
