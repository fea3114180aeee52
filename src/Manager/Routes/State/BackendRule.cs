using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Makes the backends of one routed service from its tasks.</summary>
/// <remarks>
/// If all routes of a service name the same port, the proxies get that port with each backend and not with the routes. So an update can
/// change the image together with the port, and the old tasks keep theirs.
/// </remarks>
internal sealed class BackendRule
{
    private readonly RoutePorts ports;
    private readonly (TaskSpec Template, RoutePorts Ports)? former;
    private readonly TaskSpec? canary;
    private readonly TaskSpec? failed;
    private readonly int? usualPort;

    private BackendRule(ClusterState state, Service service, RoutePorts ports, IReadOnlyList<string> othersListen)
    {
        (this.ports, former, usualPort) = (ports, FindFormer(state, service), RouteTargets.ChoosePort(othersListen));
        if (RouteTargets.HasFailedCanary(state, service))
            failed = service.Spec.TaskTemplate;
        else if (RouteTargets.CanaryOf(state, service) is { } config)
            (canary, CanaryWeight) = (service.Spec.TaskTemplate, config.Weight);
    }

    internal int? CanaryWeight { get; }

    /// <summary>Null unless a route leads to the service's tasks.</summary>
    /// <param name="othersListen">The ports for a task that has reported none.</param>
    internal static BackendRule? For(ClusterState state, ServiceId id, IReadOnlyList<string> othersListen) =>
        state.RouteIndex.ByService.GetValueOrDefault(id)?.Ports is { } ports && state.Services.TryGetValue(id, out var service)
            ? new(state, service, ports, othersListen)
            : null;

    /// <summary>Whether the backends have the port of the service's routes, although these name it.</summary>
    internal static bool MovesPort(RoutedService service) => service.OwnBackends is null && OnlyPort(service.Ports) is not null;

    internal RoutePorts PortsOf(ServiceTask task) => former is { } old && ReferenceEquals(task.Spec, old.Template) ? old.Ports : ports;

    /// <summary>Null if the proxies cannot reach the task, or if the task is a canary that has failed.</summary>
    /// <param name="node">The data address of the task's node.</param>
    internal RouteBackend? ToBackend(ClusterState state, ServiceTask task, string? node) =>
        ReferenceEquals(task.Spec, failed) ? null
        : RouteTargets.AddressOf(state, task.NetworksAttachments, node) is not { } address ? null : new()
        {
            Address = address,
            Port = OnlyPort(PortsOf(task)) ?? (task.Status.Listens.Count > 0 ? RouteTargets.ChoosePort(task.Status.Listens) : usualPort),
            IsCanary = ReferenceEquals(task.Spec, canary),
        };

    internal bool IsSame(BackendRule? other) =>
        other is not null
        && (ports, former?.Ports, usualPort, CanaryWeight) == (other.ports, other.former?.Ports, other.usualPort, other.CanaryWeight)
        && ReferenceEquals(former?.Template, other.former?.Template) && ReferenceEquals(canary, other.canary)
        && ReferenceEquals(failed, other.failed);

    private static int? OnlyPort(RoutePorts? ports) => ports is { HasUnnamed: false, Named: [var only] } ? only : null;

    private static (TaskSpec, RoutePorts)? FindFormer(ClusterState state, Service service) =>
        service.PreviousSpec is { TaskTemplate: var template } previous && !ReferenceEquals(template, service.Spec.TaskTemplate)
        && state.Tasks.IndexFor(service.Id).Templates.Any(t => t.Tasks.Serving > 0 && ReferenceEquals(t.Template, template))
        && RoutePorts.From(RouteLabels.Effective(previous, state.RouteIndex.Config).Routes) is { } ports
            ? (template, ports)
            : null;
}
