using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The services on a network with their running tasks, for <c>network inspect --verbose</c>.</summary>
internal static class NetworkServices
{
    internal static IReadOnlyDictionary<string, NetworkService> On(ClusterState state, NetworkId network)
    {
        var tasks = Tasks(state, network).Where(t => t.Status.State == TaskState.Running).ToLookup(t => t.ServiceId);
        return ClusterLookup.VisibleServices(state)
            .Select(s => (Service: s, Vip: s.Endpoint.VirtualIps.FirstOrDefault(v => v.NetworkId == network)?.Addr))
            .Where(s => s.Vip is not null || tasks.Contains(s.Service.Id))
            .ToDictionary(
                s => s.Service.Spec.Name,
                s => new NetworkService
                {
                    Vip = Bare(s.Vip),
                    Ports = [.. s.Service.Endpoint.Ports.Where(p => p.PublishMode == "ingress")
                        .Select(p => $"Target: {p.TargetPort}, Publish: {p.PublishedPort}")],
                    Tasks = [.. tasks[s.Service.Id].OrderBy(t => t.Slot).Select(t => Shown(state, t, network))],
                },
                StringComparer.Ordinal);
    }

    /// <summary>The tasks on the network, of those services that have one there that is not gone.</summary>
    internal static IEnumerable<ServiceTask> Tasks(ClusterState state, NetworkId network) => state.Tasks.ByService
        .Where(service => service.Value.ByNetwork.ContainsKey(network)).SelectMany(service => state.Tasks.OfService(service.Key))
        .Where(t => t.NetworksAttachments.Any(a => a.NetworkId == network));

    private static NetworkTask Shown(ClusterState state, ServiceTask task, NetworkId network) => new()
    {
        Name = TaskText.Name(task),
        EndpointId = task.Status.ContainerStatus?.ContainerId ?? "",
        EndpointIp = task.NetworksAttachments.First(a => a.NetworkId == network).Addresses is [var address, ..] ? Bare(address) : "",
        Info = state.Nodes.GetValueOrDefault(task.NodeId)?.Status.Addr is { Length: > 0 } host
            ? new Dictionary<string, string> { ["Host IP"] = host }
            : new Dictionary<string, string>(),
    };

    private static string Bare(string? address) => address?.Split('/')[0] ?? "";
}
