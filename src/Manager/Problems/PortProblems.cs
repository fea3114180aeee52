using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Problems;

/// <summary>Judges the published ports that other programs hold, or that the service's program does not use.</summary>
internal static class PortProblems
{
    /// <summary>Passes over the services only if every ready node has a conflict, or every proxy a closed port.</summary>
    internal static IEnumerable<Service> ListBlocked(ClusterState state) =>
        AreEverywhere(state) || ProxyPorts.ListClosed(state).Count > 0 ? state.Services.Values.Where(service => Block(state, service)) : [];

    /// <summary>Whether each of the service's published ports is held on every ready node. Without any, its routes count.</summary>
    internal static bool Block(ClusterState state, Service service) => service.Endpoint.Ports.Count == 0
        ? BlockRoutes(state, service)
        : AreEverywhere(state)
            && service.Endpoint.Ports.All(port => port.PublishMode == "ingress" && Troubled(state).All(node => node.HasConflictAt(port)));

    /// <summary>Whether a task that is being stopped holds one of the service's ports.</summary>
    internal static bool AreAboutToEnd(ClusterState state, Service service) => Troubled(state).Any(node => node.Status.Conditions.Any(
        condition => service.Endpoint.Ports.Any(condition.IsConflictAt) && IsAboutToEnd(state, node, condition)));

    /// <summary>Whether the condition is a conflict with the host port of a task that is being stopped.</summary>
    internal static bool IsAboutToEnd(ClusterState state, Node node, NodeCondition condition) =>
        condition.Type == ConditionTypes.PortConflict
        && state.Tasks.OnNode(node.Id)
            .Any(task => task is { IsLive: false, OccupiesNode: true } && task.HostPorts.Any(condition.IsConflictAt));

    /// <summary>
    /// The service is there for its dependents, and publishes only a port that it has never opened, such as that of a debugger.
    /// </summary>
    internal static bool IsUnused(ClusterState state, Service service, SlotFailure failure)
    {
        if (failure.Type != ProblemTypes.TaskWrongPort
            || failure.Newest.Status is not { State: TaskState.Running, PortMismatch: { } ports })
            return false;
        var servesPeers = state.ServiceIndex.DependentsOf(service.Spec.Name).Any() && !state.RouteIndex.Forwards(service.Id);
        var wasOpen = ports.IsOnFormerTarget || state.Tasks.InSlot(service.Id, SlotId.For(failure.Newest))
            .Any(task => task.Status.Listens.Intersect(ports.Closed, StringComparer.Ordinal).Any());
        return RestartRule.HasComposeLifecycle(service) && servesPeers && !wasOpen;
    }

    private static bool AreEverywhere(ClusterState state) =>
        Troubled(state).Count() is > 0 and var count && count == state.NodeIndex.ByState.GetValueOrDefault((int)NodeState.Ready);

    private static bool BlockRoutes(ClusterState state, Service service) =>
        state.RouteIndex.ByService.GetValueOrDefault(service.Id) is { Routes: [_, ..] routes, IsStopped: false }
        && ProxyPorts.ListClosed(state) is [_, ..] closed && routes.All(route => ProxyPorts.Block(state.RouteIndex.Config, route, closed));

    private static IEnumerable<Node> Troubled(ClusterState state) => state.NodeIndex.WithConditions.Values.Where(
        node => node.Status.State == NodeState.Ready && node.Status.Conditions.Any(c => c.Type == ConditionTypes.PortConflict));
}
