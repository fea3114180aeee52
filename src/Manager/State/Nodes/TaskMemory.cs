using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>
/// Estimates memory from the stored measurements. The estimates order nodes, and never refuse one. A task counts from its placement on,
/// whether or not its node has measured it.
/// </summary>
internal static class TaskMemory
{
    /// <summary>A smaller task is below the error of the figures, so its spread matters more.</summary>
    internal const long MinBytes = 16 << 20;

    /// <summary>For a service that has no measurement and no reservation. Its tasks must not all go to the last node with memory.</summary>
    private const long AssumedBytes = 32 << 20;

    private const long MaxMarginBytes = 512 << 20;

    /// <summary>The service's peak within the task's limit, and at least the task's reservation.</summary>
    internal static long Estimate(ClusterState state, ServiceTask task)
    {
        var reserved = task.Spec.Resources?.Reservations?.MemoryBytes ?? 0;
        var used = state.MeasuredServices.GetValueOrDefault(task.ServiceId)?.TaskMemoryBytes ?? (reserved > 0 ? 0 : AssumedBytes);
        return Math.Max(reserved, task.Spec.Resources?.Limits is { MemoryBytes: > 0 and var limit } ? Math.Min(used, limit) : used);
    }

    /// <summary>Whether the estimate is a measurement, and no reservation or assumption.</summary>
    internal static bool IsMeasured(ClusterState state, ServiceTask task) =>
        state.MeasuredServices.GetValueOrDefault(task.ServiceId)?.TaskMemoryBytes >= Estimate(state, task);

    /// <summary>The memory that the node's tasks leave, which may be negative. Null: not measured. It reads the node's tasks.</summary>
    internal static long? FindFree(ClusterState state, NodeId node)
    {
        if (state.MeasuredNodes.GetValueOrDefault(node) is not { MemoryBytes: var free })
            return null;
        foreach (var task in state.Tasks.OnNode(node))
        {
            if (task.IsLive && task.OccupiesNode && !EndsBeforeSuccessor(state, task))
                free -= Estimate(state, task);
        }

        return free;
    }

    /// <summary>The memory that placement leaves free, for the page cache and for growth.</summary>
    internal static long Margin(Node node) => Math.Min((node.Description?.Resources.MemoryBytes ?? 0) / 10, MaxMarginBytes);

    private static bool EndsBeforeSuccessor(ClusterState state, ServiceTask task) =>
        !task.AwaitsHandover && state.Tasks.IndexFor(task.ServiceId).LeavingByNode.ContainsKey(task.NodeId)
        && state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Any(static next => next.AwaitsHandover);
}
