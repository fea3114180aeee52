using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>Decides how long the cluster waits for a node that is down.</summary>
internal static class NodeLoss
{
    /// <summary>The status message of a node that has fallen silent during its session, in Swarm's words.</summary>
    internal const string Silent = "heartbeat failure for node in \"ready\" state";

    /// <summary>The same for a node that has not reached the leader since its election. Nobody knows how it has gone down.</summary>
    internal const string Unheard = "heartbeat failure for node in \"unknown\" state";

    /// <summary>The time at which the tasks of a node that is down are replaced; null: at once.</summary>
    internal static DateTimeOffset? ReplacedAt(ClusterState state, Node node) =>
        node.Status.SilentSince is { } since ? state.CountedFrom(since) + Timeout(state) : null;

    /// <summary>The time after its last heartbeat at which a node counts as lost.</summary>
    internal static TimeSpan Timeout(ClusterState state) => (state.Swarm?.Spec.Dispatcher ?? new()).Shown().NodeLostAfter!.Value;

    /// <summary>The time at which a node has been down for this long; long ago if it has left or was removed. Null: it is up.</summary>
    internal static DateTimeOffset? DownFor(ClusterState state, Node? node, TimeSpan time) => node?.Status switch
    {
        { State: not NodeState.Down } => null,
        { SilentSince: { } since } => state.CountedFrom(since) + time,
        _ => DateTimeOffset.MinValue,
    };
}
