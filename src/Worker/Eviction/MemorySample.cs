namespace Orchestrator.Worker.Eviction;

/// <summary>The node's memory at one time, in bytes. Swap, stalls and reclaims are read only while it <see cref="IsTight"/>.</summary>
/// <param name="At">On a monotonic clock.</param>
internal sealed record MemorySample(TimeSpan At, long Total, long Available)
{
    private const long MaxReserve = 512L << 20;

    internal long FreeSwap { get; init; }

    /// <summary>The kernel has killed a process for the node's sake since the previous sample.</summary>
    internal bool FollowsKill { get; init; }

    /// <summary>The time for which processes have waited for memory so far.</summary>
    internal TimeSpan Stalled { get; init; }

    /// <summary>Grows while the kernel takes pages away for the node's sake. Reclaim at a container's own limit does not count.</summary>
    internal long Reclaims { get; init; }

    /// <summary>A node with less available memory is nearly out of it. All thresholds are multiples of this one.</summary>
    internal long Reserve => Math.Min(Total / 10, MaxReserve);

    /// <summary>The node can thrash from here on, because the page cache that programs run from counts as available.</summary>
    internal bool IsTight => Available < 2 * Reserve;

    /// <summary>The memory that programs can still take before the kernel kills one.</summary>
    internal long Free => Available + FreeSwap;
}
