using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>The node's memory at one time, in bytes.</summary>
/// <param name="At">On a monotonic clock.</param>
internal sealed record MemorySample(TimeSpan At, long Total, long Available)
{
    private const long MaxReserve = 512L << 20;

    /// <summary>The time for which processes have waited for memory so far. It is read only while the node <see cref="IsTight"/>.</summary>
    internal TimeSpan Stalled { get; init; }

    /// <summary>Read only if <see cref="ShortagePlan.NeedsUsers"/>.</summary>
    internal IReadOnlyList<MemoryUser> Users { get; init; } = [];

    /// <summary>Read with the users.</summary>
    internal long FreeSwap { get; init; }

    /// <summary>Read with the users.</summary>
    internal long TotalSwap { get; init; }

    /// <summary>The daemon's resident set, with the mapped pages of its program. Read with the users.</summary>
    internal long DaemonBytes { get; init; }

    /// <summary>A node with less available memory is nearly out of it. All thresholds are multiples of this one.</summary>
    internal long Reserve => Math.Min(Total / 10, MaxReserve);

    /// <summary>The node can thrash from here on, because the page cache that programs run from counts as available.</summary>
    internal bool IsTight => Available < 2 * Reserve;

    internal bool HasSwap => FreeSwap > Reserve;

    /// <summary>The memory that programs can still take before the kernel kills one.</summary>
    internal long Free => Available + FreeSwap;

    /// <summary>The amount of which an OOM score is a share.</summary>
    internal long Capacity => Total + TotalSwap;
}
