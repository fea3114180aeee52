namespace Orchestrator.Worker.Eviction;

/// <summary>A program's share of the node's memory, or of a disk.</summary>
/// <param name="Name">The replicas of a service share it, and their growth is added.</param>
internal sealed record Consumer(string Key, string Name, long Size);

/// <summary>The free amount of a resource at one time, and its consumers.</summary>
/// <param name="At">On a monotonic clock.</param>
internal sealed record GrowthSample(TimeSpan At, long Free, IReadOnlyList<Consumer> Consumers);

/// <summary>The result of the samples so far.</summary>
internal sealed record GrowthHistory
{
    /// <summary>The last sample at each level of the free amount. Each has less free than the one before it.</summary>
    internal IReadOnlyList<GrowthSample> Samples { get; init; } = [];

    /// <summary>The consumers that are larger than in the previous sample.</summary>
    internal IReadOnlyList<Consumer> Growing { get; init; } = [];

    /// <summary>The name of the consumers whose growth explains the shortage. Null if no growth explains it.</summary>
    internal string? Cause { get; init; }
}

/// <summary>Finds the program that has taken the last part of a resource. Size is no evidence: only growth is.</summary>
internal static class GrowthPlan
{
    private const int LevelsInReserve = 4, MaxSamples = 32;

    /// <summary>The cause has taken at least one of this many parts, so that two leaks at once still have a cause.</summary>
    private const int Parts = 3;

    /// <summary>Growth that has ended this long ago has fitted, and does not excuse a program that grows now.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    /// <summary>Whether the consumers have to be measured again. The steps shrink with the free amount.</summary>
    /// <param name="reserve">The amount below which the resource is nearly used up.</param>
    internal static bool HasMoved(long measuredFree, long free, long reserve) =>
        Math.Abs(free - measuredFree) > Math.Max(reserve / 16, free / 8);

    /// <inheritdoc cref="HasMoved" path="/param"/>
    internal static GrowthHistory Next(GrowthHistory before, GrowthSample now, long reserve)
    {
        var step = Math.Max(1, reserve / LevelsInReserve);
        var earlier = before.Samples.Where(sample => sample.Free / step > now.Free / step).TakeLast(MaxSamples).ToList();
        List<Consumer> growing = before.Samples is [.., var previous] ? [.. ListGrowth(previous, now)] : [];
        var cause = earlier.FindLast(sample => sample.Free - now.Free >= step) is { } recent
            ? FindCause(recent, FindStart(earlier, recent, now, reserve), now, reserve)
            : null;
        return new()
        {
            Samples = [.. earlier, now], Growing = growing, Cause = growing.Exists(consumer => consumer.Name == cause) ? cause : null,
        };
    }

    /// <summary>
    /// The cause has to explain the latest fall, and the whole approach to the shortage too. Otherwise a small program that takes the rest
    /// would be blamed for a leak that has just paused.
    /// </summary>
    private static string? FindCause(GrowthSample recent, GrowthSample start, GrowthSample now, long reserve)
    {
        var growth = ListGrowth(recent, now).GroupBy(consumer => consumer.Name, StringComparer.Ordinal)
            .Select(same => new Consumer(same.Key, same.Key, same.Sum(consumer => consumer.Size))).ToList();
        if (growth.MaxBy(consumer => consumer.Size) is not { } max)
            return null;
        var fall = recent.Free - now.Free;
        var takenByUnlisted = fall - growth.Sum(consumer => consumer.Size);
        var explainsFall = max.Size * Parts >= fall && max.Size > takenByUnlisted;
        var sinceStart = ListGrowth(start, now).Where(consumer => consumer.Name == max.Name).Sum(consumer => consumer.Size);
        var explainsApproach = sinceStart * Parts >= Math.Min(start.Free - now.Free, 2 * reserve);
        return explainsFall && explainsApproach ? max.Name : null;
    }

    /// <summary>The sample from which on the last two reserves were taken, as far as that has happened lately.</summary>
    private static GrowthSample FindStart(List<GrowthSample> earlier, GrowthSample recent, GrowthSample now, long reserve)
    {
        var young = earlier.FindAll(sample => sample.At <= recent.At && now.At - sample.At <= MaxAge);
        return young.FindLast(sample => sample.Free - now.Free >= 2 * reserve) ?? young.FirstOrDefault() ?? recent;
    }

    /// <summary>The consumers that have grown, each with its growth as its size. One that has arrived has grown from nothing.</summary>
    private static IEnumerable<Consumer> ListGrowth(GrowthSample before, GrowthSample now)
    {
        var sizes = before.Consumers.ToDictionary(consumer => consumer.Key, consumer => consumer.Size, StringComparer.Ordinal);
        return now.Consumers.Select(consumer => consumer with { Size = consumer.Size - sizes.GetValueOrDefault(consumer.Key) })
            .Where(consumer => consumer.Size > 0);
    }
}
