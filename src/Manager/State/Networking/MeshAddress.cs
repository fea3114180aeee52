using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Networking;

/// <summary>
/// Decides which tasks get an address on the ingress network: those that have a route or a port in the routing mesh, and no network of
/// their own. Any other task without a network uses its host's own bridge for connections and name look-ups, like a container that a user
/// starts there.
/// </summary>
internal static class MeshAddress
{
    internal static bool IsNeeded(ClusterState state, ServiceTask task) =>
        task.Spec.Networks.Count == 0 && state.Services.TryGetValue(task.ServiceId, out var service) && IsPublished(state, service);

    /// <summary>
    /// The service had no published port or route when the task was attached, and has one now. A task cannot get an address later, so it
    /// has to be replaced.
    /// </summary>
    internal static bool IsMissing(ClusterState state, Service service, ServiceTask task) =>
        task is { Status.State: > TaskState.New, NetworksAttachments.Count: 0, Spec.Networks.Count: 0 } && IsPublished(state, service);

    internal static bool HasMeshPort(Service service) => HasMeshPort(service.Spec);

    /// <summary>Refuses a service whose tasks would wait for an ingress network that was removed.</summary>
    internal static IReadOnlyList<Problem> CheckIngress(ClusterState state, ServiceSpec spec) =>
        spec.TaskTemplate.Networks.Count == 0 && HasMeshPort(spec) && state.Swarm is not null && !state.Networks.Values.Any(n => n.Ingress)
            ? [new("EndpointSpec.Ports", "the published ports need the routing mesh, but no ingress network is present: "
                + "create one with \"network create --driver overlay --ingress\"")]
            : [];

    private static bool HasMeshPort(ServiceSpec spec) => (spec.EndpointSpec?.Ports ?? []).Any(p => p.PublishMode == "ingress");

    private static bool IsPublished(ClusterState state, Service service) => HasMeshPort(service) || state.RouteIndex.Forwards(service.Id);
}
