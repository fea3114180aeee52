namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>The size limits for a prune of the build cache, in bytes. 0: not given.</summary>
/// <param name="Reserved">This much may stay in any case.</param>
/// <param name="MaxUsed">More than this does not stay.</param>
/// <param name="Free">This much is to be free on the disk.</param>
public readonly record struct CacheLimits(long Reserved, long MaxUsed, long Free)
{
    /// <summary>The limits if the operator sets none, for a disk of this size.</summary>
    internal static CacheLimits DefaultFor(long disk) => new(Math.Min(disk / 20, 10L << 30), Math.Min(disk / 5, 100L << 30), disk / 5);

    /// <summary>The number of steps that stay beside those of images, on a disk of this size.</summary>
    internal static int MaxStepsFor(long disk) => (int)Math.Clamp(disk / (4 << 20), 100, 20_000);

    /// <summary>
    /// The cutoff time: the entries used since then fit into the limits, and the rest do not. An entry whose layer an image has takes no
    /// space of its own.
    /// </summary>
    /// <param name="available">The free space on the disk.</param>
    internal DateTimeOffset Until(IReadOnlyCollection<CacheEntry> cache, long available)
    {
        var own = cache.Where(e => !e.IsShared).OrderByDescending(e => e.Used).ToList();
        var maxUsed = MaxUsed == 0 && Free > 0 ? long.MaxValue : MaxUsed;
        if (Free > available)
            maxUsed = Math.Min(maxUsed, own.Sum(e => e.Size) - (Free - available));
        var left = Math.Max(maxUsed, Reserved);
        foreach (var entry in own)
        {
            left -= entry.Size;
            if (left < 0)
                return entry.Used;
        }

        return DateTimeOffset.MinValue;
    }
}
