namespace Orchestrator.Worker.Eviction;

/// <summary>The summary of the samples so far.</summary>
internal sealed record MemoryTrend(MemorySample Last)
{
    /// <summary>A moving average of the share of time in which processes wait for the node's memory.</summary>
    internal double StallShare { get; init; }

    /// <summary>Null unless the node is tight, and its free memory has fallen lately.</summary>
    internal MemoryDecline? Decline { get; init; }

    /// <summary>The node thrashes, or is about to have no memory left.</summary>
    internal bool IsShort { get; init; }

    /// <summary>The time since processes last waited much for memory.</summary>
    internal TimeSpan CalmFor { get; init; }

    /// <summary>The size of the last task that was evicted without calming the node; 0 if there is none.</summary>
    internal long FutileBytes { get; init; }
}

/// <summary>A series of ever lower amounts of free memory. A program may grow in steps, so pauses do not end it.</summary>
/// <param name="Lowest">The sample with the last fall.</param>
internal sealed record MemoryDecline(MemorySample Lowest, int Falls);

/// <summary>Decides when a node is short of memory. Being full is not enough: its programs must wait, or keep growing.</summary>
internal static class ShortagePlan
{
    private const double CalmShare = 0.05;
    private const int MinFalls = 3;

    /// <summary>A fall counts from this part of the reserve on.</summary>
    private const int FallsInReserve = 32;

    /// <summary>The growth for which the samples come in time. The kernel's OOM killer handles a faster one, in the same order.</summary>
    private const double BytesPerSecond = 100 << 20;

    private static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(10), MaxPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250);

    internal static MemoryTrend Next(MemoryTrend? before, MemorySample now)
    {
        if (before is null || now.At <= before.Last.At)
            return before ?? new(now);
        var (last, elapsed) = (before.Last, now.At - before.Last.At);
        var isComparable = last.IsTight && now.IsTight;
        var share = isComparable && now.Reclaims > last.Reclaims ? Math.Clamp((now.Stalled - last.Stalled) / elapsed, 0, 1) : 0;

        // Swap is there to slow a node down instead of ending its programs, so a node with swap may wait more, and for longer.
        var hasSwap = now.FreeSwap > now.Reserve;
        var window = TimeSpan.FromSeconds(hasSwap ? 10 : 5);
        var average = now.IsTight ? before.StallShare + ((share - before.StallShare) * Math.Min(1, elapsed / window)) : 0;
        var isThrashing = average >= (hasSwap ? 0.5 : 0.3);

        var decline = isComparable ? Follow(before.Decline ?? new(last, 0), now) : null;
        var isGrowing = decline is { Falls: >= MinFalls } && decline.Lowest.At == now.At;

        // The kernel kills one process, and a program with many goes on growing.
        var isRunningOut = now.IsTight && now.Free < now.Reserve / 2 && (isGrowing || now.FollowsKill);

        var calmFor = share < CalmShare ? before.CalmFor + elapsed : TimeSpan.Zero;
        return new(now)
        {
            StallShare = average, Decline = decline, IsShort = isThrashing || isRunningOut, CalmFor = calmFor,
            FutileBytes = calmFor >= CalmTime || !now.IsTight ? 0 : before.FutileBytes,
        };
    }

    /// <summary>The trend after a shortage was handled. Only new stalls count for the next eviction.</summary>
    /// <param name="evictedBytes">The size of the task that was evicted; 0 for a build, a job or no victim.</param>
    internal static MemoryTrend Restart(MemoryTrend trend, long evictedBytes) =>
        new(trend.Last) { FutileBytes = Math.Max(trend.FutileBytes, evictedBytes) };

    /// <summary>The time until the next sample.</summary>
    internal static TimeSpan Interval(MemoryTrend trend) => trend.Decline is { Falls: > 0 } || trend.StallShare >= CalmShare
        ? MinInterval
        : TimeSpan.FromSeconds(Math.Clamp((trend.Last.Available - trend.Last.Reserve) / BytesPerSecond, 1, 5));

    private static MemoryDecline? Follow(MemoryDecline decline, MemorySample now)
    {
        var fall = decline.Lowest.Free - now.Free;
        if (fall >= now.Reserve / FallsInReserve)
            return new(now, decline.Falls + 1);
        var hasEnded = -fall > now.Reserve / 2 || now.At - decline.Lowest.At > MaxPause;
        return hasEnded ? null : decline;
    }
}
