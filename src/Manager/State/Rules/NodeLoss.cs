using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Rules;

/// <summary>Decides how long the cluster waits for a node that is down.</summary>
internal static class NodeLoss
{
    /// <summary>The time at which the tasks of a node that is down are replaced; null: at once.</summary>
    internal static DateTimeOffset? ReplacedAt(ClusterState state, Node node) =>
        (node.Status.SilentSince is { } since ? state.CountedFrom(since) : default(DateTimeOffset?))
            + (state.Swarm?.Spec.Dispatcher ?? new()).Shown().NodeLostAfter;
}
