namespace Orchestrator.Worker.Eviction;

/// <summary>Moving averages of the share of time in which processes wait for memory.</summary>
/// <param name="Last">The last sample that has the users.</param>
internal sealed record MemoryStalls(MemorySample Last)
{
    /// <summary>That of the whole host, to which the kernel adds the waits at containers' own limits.</summary>
    internal double OfHost { get; init; }

    /// <summary>By the user's key.</summary>
    internal IReadOnlyDictionary<string, double> OfUsers { get; init; } = new Dictionary<string, double>(StringComparer.Ordinal);
}

/// <summary>Decides when a node is short of memory. Being full is not enough: its programs must wait.</summary>
internal static class ShortagePlan
{
    /// <summary>The growth for which the samples come in time. The kernel's OOM killer judges a faster one by size.</summary>
    private const double BytesPerSecond = 100 << 20;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250), MinStall = TimeSpan.FromMilliseconds(50);

    /// <summary>A slow leak on a tight node is seen this often.</summary>
    private static readonly TimeSpan MaxListAge = TimeSpan.FromSeconds(10);

    /// <summary>Whether the sample needs the users, whose number decides what they cost to read.</summary>
    internal static bool NeedsUsers(MemorySample listed, MemorySample now)
    {
        if (now.IsTight != listed.IsTight || GrowthPlan.HasMoved(listed.Available, now.Available, now.Reserve))
            return true;
        var hasStalled = now.Stalled - listed.Stalled >= MinStall;
        return now.IsTight && (hasStalled || now.At - listed.At >= MaxListAge);
    }

    /// <summary>The time until the next sample.</summary>
    internal static TimeSpan Interval(MemorySample listed, MemorySample now) => now.At == listed.At
        ? MinInterval
        : TimeSpan.FromSeconds(Math.Clamp((now.Available - (2 * now.Reserve)) / BytesPerSecond, 1, 5));

    internal static MemoryStalls Next(MemoryStalls? before, MemorySample now)
    {
        if (before is not { Last.IsTight: true } || !now.IsTight)
            return new(now);
        var (last, elapsed) = (before.Last, now.At - before.Last.At);
        if (elapsed <= TimeSpan.Zero)
            return before;
        var weight = Math.Min(1, elapsed / TimeSpan.FromSeconds(now.HasSwap ? 10 : 5));
        var stalled = last.Users.ToDictionary(user => user.Key, user => user.Stalled, StringComparer.Ordinal);
        return new(now)
        {
            OfHost = Average(before.OfHost, now.Stalled - last.Stalled),
            OfUsers = now.Users.ToDictionary(
                user => user.Key,
                user => Average(before.OfUsers.GetValueOrDefault(user.Key), user.Stalled - stalled.GetValueOrDefault(user.Key)),
                StringComparer.Ordinal),
        };

        double Average(double share, TimeSpan stall) => share + ((Math.Clamp(stall / elapsed, 0, 1) - share) * weight);
    }

    /// <summary>Whether the node is nearly out of memory, and programs that it protects wait for memory much of the time.</summary>
    /// <remarks>The rest of the host's stalls proves no wait: it includes the kernel's reclaim in the background.</remarks>
    /// <param name="except">The name of users whose own waits do not count.</param>
    internal static bool IsThrashing(MemoryStalls stalls, string? except = null)
    {
        var memory = stalls.Last;
        var ofProtected = memory.Users.Where(user => user is { IsDisposable: false, IsAtOwnLimit: false } && user.Name != except)
            .Sum(user => stalls.OfUsers.GetValueOrDefault(user.Key));

        // Swap is there to slow a node down instead of ending its programs, so a node with swap may wait more, and for longer.
        return memory.Available < memory.Reserve && Math.Min(stalls.OfHost, ofProtected) >= (memory.HasSwap ? 0.5 : 0.3);
    }
}
