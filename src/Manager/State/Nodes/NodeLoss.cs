using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>Decides how long the cluster waits for a node that is down.</summary>
internal static class NodeLoss
{
    /// <summary>The time at which the tasks of a node that is down are replaced; null: at once.</summary>
    internal static DateTimeOffset? ReplacedAt(ClusterState state, Node node) =>
        (node.Status.SilentSince is { } since ? state.CountedFrom(since) : default(DateTimeOffset?))
            + (state.Swarm?.Spec.Dispatcher ?? new()).Shown().NodeLostAfter;

    /// <summary>The time at which a node has been down for this long; long ago if it has left or was removed. Null: it is up.</summary>
    internal static DateTimeOffset? DownFor(ClusterState state, Node? node, TimeSpan time) => node?.Status switch
    {
        { State: not NodeState.Down } => null,
        { SilentSince: { } since } => state.CountedFrom(since) + time,
        _ => DateTimeOffset.MinValue,
    };
}
