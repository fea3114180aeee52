using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>A task of an update that does not listen replaces none that does. The task's node holds it back.</summary>
internal static class ListenerRule
{
    private const int MaxRead = 50;

    /// <param name="formerPorts">The ports on which the service's other tasks listen or listened.</param>
    internal static bool MustListen(ClusterState state, ServiceTask task, IReadOnlyList<string> formerPorts)
    {
        if (formerPorts.Count == 0 || state.Services.GetValueOrDefault(task.ServiceId) is not { } service)
            return false;
        var isOfUpdate = ReferenceEquals(task.Spec, service.Spec.TaskTemplate) && IsUpdating(state, service);
        return isOfUpdate && HasClients(state, service, formerPorts) && !HasStandby(state, service);
    }

    /// <summary>The task's node has waited long enough. The task runs on, because a kill could interrupt an upgrade of its data.</summary>
    internal static bool IsOverdue(ServiceTask task) =>
        task is { IsLive: true, Status: { State: TaskState.Starting, Cause: nameof(ProblemTypes.TaskNeverListens) } };

    /// <summary>The tasks of added replicas may come before the update's status.</summary>
    private static bool IsUpdating(ClusterState state, Service service) => service.UpdateStatus is { IsCompleted: false }
        || state.Tasks.IndexFor(service.Id).Templates
            .Any(other => other.Tasks.Serving > 0 && !ReferenceEquals(other.Template, service.Spec.TaskTemplate));

    /// <summary>A program to which the new spec sends no client may have dropped its port.</summary>
    private static bool HasClients(ClusterState state, Service service, IReadOnlyList<string> formerPorts)
    {
        var hadTcp = formerPorts.Any(port => port.EndsWith("/tcp", StringComparison.Ordinal));
        if (state.RouteIndex.Forwards(service.Id))
            return hadTcp;
        if (service.Spec.EndpointSpec?.Ports is not [_, ..] published)
            return hadTcp && IsNeededByOthers(state, service);
        return published.Concat(service.PreviousSpec?.EndpointSpec?.Ports ?? []).Select(TargetOf)
            .Intersect(formerPorts, StringComparer.Ordinal).Any();
    }

    private static string TargetOf(PortConfig port) =>
        FormattableString.Invariant($"{port.TargetPort}/{(string.IsNullOrEmpty(port.Protocol) ? "tcp" : port.Protocol)}");

    private static bool IsNeededByOthers(ClusterState state, Service service) => state.ServiceIndex.DependentsOf(service.Spec.Name).Any()
        || state.ServiceIndex.InStack(ProblemSubject.For(service).Stack ?? "").Take(MaxRead)
            .Any(other => ServiceDependencies.Names(state, other, service));

    /// <summary>If only some replicas listen, as the holder of a lock does, the new task may be one of the others.</summary>
    private static bool HasStandby(ClusterState state, Service service)
    {
        var hasTargets = service.Spec.EndpointSpec?.Ports.Count > 0 || state.RouteIndex.Forwards(service.Id);
        var serving = state.Tasks.OfService(service.Id).Take(MaxRead).Where(task => task.IsServing).ToList();

        // Of the tasks behind a published port, only the first few report their ports, but each reports a closed one.
        return serving.Exists(task => task.Status.PortMismatch is { IsTotal: true } || (!hasTargets && task.Status.Listens.Count == 0));
    }
}
