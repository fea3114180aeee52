using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;

namespace Orchestrator.Manager.Problems;

/// <summary>Judges the published ports that other programs hold.</summary>
internal static class PortProblems
{
    /// <summary>Whether every ready node has a conflict. Only then can a service be blocked.</summary>
    internal static bool AreEverywhere(ClusterState state) =>
        Troubled(state).Count() is > 0 and var count && count == state.NodeIndex.ByState.GetValueOrDefault((int)NodeState.Ready);

    /// <summary>Whether the service has only ports of the routing mesh, and each of them is held on every ready node.</summary>
    internal static bool Block(ClusterState state, Service service) => service.Endpoint.Ports.Count > 0 && AreEverywhere(state)
        && service.Endpoint.Ports.All(port => port.PublishMode == "ingress" && Troubled(state).All(node => node.HasConflictAt(port)));

    /// <summary>Whether a task that is being stopped holds one of the service's ports.</summary>
    internal static bool AreAboutToEnd(ClusterState state, Service service) => Troubled(state).Any(node => node.Status.Conditions.Any(
        condition => service.Endpoint.Ports.Any(condition.IsConflictAt) && IsAboutToEnd(state, node, condition)));

    /// <summary>Whether the condition is a conflict with the host port of a task that is being stopped.</summary>
    internal static bool IsAboutToEnd(ClusterState state, Node node, NodeCondition condition) =>
        condition.Type == ConditionTypes.PortConflict
        && state.Tasks.OnNode(node.Id)
            .Any(task => task is { IsLive: false, OccupiesNode: true } && task.HostPorts.Any(condition.IsConflictAt));

    private static IEnumerable<Node> Troubled(ClusterState state) => state.NodeIndex.WithConditions.Values.Where(
        node => node.Status.State == NodeState.Ready && node.Status.Conditions.Any(c => c.Type == ConditionTypes.PortConflict));
}
