namespace Orchestrator.Worker.Eviction;

/// <summary>The users whose growth explains why the node is tight.</summary>
/// <param name="At">The last time at which they grew, or lost a process.</param>
/// <param name="Free">The node's free memory when they last grew.</param>
internal sealed record Suspect(string Name, TimeSpan At, long Free);

/// <summary>The growth of the node's users so far.</summary>
internal sealed record MemoryGrowth
{
    /// <summary>The size of each user is its peak, so a heap that rises and falls between two collections does not grow.</summary>
    internal GrowthHistory History { get; init; } = new();

    /// <summary>Null unless the node is tight.</summary>
    internal Suspect? Suspect { get; init; }
}

/// <summary>Decides which program the kernel and the node may kill for the node's memory.</summary>
internal static class SuspectPlan
{
    /// <summary>A program may grow in steps. One that has rested for this long has fitted.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    /// <param name="victims">The users in which the kernel has killed a process since the previous sample.</param>
    internal static MemoryGrowth Next(MemoryGrowth before, MemorySample now, IReadOnlyList<string> victims)
    {
        var peaks = (before.History.Samples is [.., var last] ? last.Consumers : [])
            .ToDictionary(consumer => consumer.Key, consumer => consumer.Size, StringComparer.Ordinal);
        var consumers = now.Users
            .Select(user => new Consumer(user.Key, user.Name, Math.Max(user.Bytes, peaks.GetValueOrDefault(user.Key))));
        var history = GrowthPlan.Next(before.History, new(now.At, now.Free, [.. consumers]), now.Reserve);
        var suspect = history.Cause is { } cause ? new Suspect(cause, now.At, now.Free) : Keep(before.Suspect, now, victims);
        return new() { History = history, Suspect = now.IsTight ? suspect : null };
    }

    private static Suspect? Keep(Suspect? suspect, MemorySample now, IReadOnlyList<string> victims)
    {
        if (suspect is null)
            return null;
        var haveOthersGrown = suspect.Free - now.Free >= now.Reserve / 4;
        if (haveOthersGrown)
            return null;

        // The kernel kills one process, and a program with many grows again without passing its peak.
        if (victims.Contains(suspect.Name, StringComparer.Ordinal))
            return suspect with { At = now.At };
        return now.At - suspect.At <= MaxPause ? suspect : null;
    }
}
