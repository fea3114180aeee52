using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Builds;

/// <summary>Decides which manager polls and builds a watched branch.</summary>
internal static class BuildOwnerPlan
{
    /// <summary>
    /// The manager that began a build finishes it even if the leader changes, so that a commit is built once. If that manager is lost or
    /// demoted, the leader builds the commit again.
    /// </summary>
    internal static bool IsOwn(BuildWatch watch, ManagersView managers, IReadOnlyDictionary<NodeId, Node> nodes) =>
        watch.Builder.Length > 0
            && nodes.GetValueOrDefault(new(watch.Builder)) is { Status.State: NodeState.Ready, Spec.Role: NodeRole.Manager }
            ? managers.Self.Value == watch.Builder
            : managers.Leader == managers.Self;
}
