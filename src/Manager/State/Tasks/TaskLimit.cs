using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>
/// The number of tasks that a cluster can hold. Every manager keeps all tasks in memory, so the smallest manager decides.
/// </summary>
internal static class TaskLimit
{
    /// <summary>
    /// A task takes 1 KB. The rest is for garbage, for the state that a snapshot still holds, and for the leader's tables.
    /// </summary>
    internal const long BytesPerTask = 4096;

    /// <summary>The memory that a manager needs for everything else.</summary>
    internal const long ReservedBytes = 128L << 20;

    /// <summary>Even the smallest manager gets this many.</summary>
    internal const long Minimum = 10_000;

    /// <summary>The most tasks that may exist and not have ended. There is no limit until a manager has described itself.</summary>
    internal static long For(ClusterState state) => Smallest(state) is { } manager ? For(manager) : long.MaxValue;

    /// <summary>
    /// The most tasks that all services together may ask for. A quarter of the limit is left for replacements and history.
    /// </summary>
    internal static long Wanted(ClusterState state) => For(state) / 4 * 3;

    /// <summary>The manager with the least memory; null if no manager has reported its memory.</summary>
    internal static Node? Smallest(ClusterState state) => state.NodeIndex.Managers.Values.Where(n => HeapBytes(n) > 0).MinBy(HeapBytes);

    /// <summary>Three quarters of the machine, which is also the share of a cgroup's limit that the runtime gives to the heap.</summary>
    internal static long HeapBytes(Node manager) => manager.Description is { } node
        ? Math.Min(node.Resources.MemoryBytes / 4 * 3, node.HeapLimitBytes ?? long.MaxValue)
        : 0;

    private static long For(Node manager) => Math.Max(Minimum, (HeapBytes(manager) - ReservedBytes) / BytesPerTask);
}
