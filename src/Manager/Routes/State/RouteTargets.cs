using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Decides at which address and port the proxies reach a task.</summary>
internal static class RouteTargets
{
    /// <summary>The address of a backend on the proxy's own node.</summary>
    internal const string Loopback = "127.0.0.1";

    private const string HostNetwork = "host";
    private const string Tcp = "/tcp";

    /// <summary>Of several open ports only these are taken. Any other one may be for administration, and must not become public.</summary>
    private static readonly int[] UsualPorts = [80, 8080];

    /// <summary>IPv4 is preferred. A task on its host's network has its node's address. Null if the proxies reach none.</summary>
    /// <param name="node">The data address of the task's node; null: no other node reaches it.</param>
    internal static string? AddressOf(ClusterState state, IReadOnlyList<NetworkAttachment> attachments, string? node) =>
        attachments.Any(a => a.NetworkId.Value == HostNetwork)
            ? node ?? Loopback
            : attachments.Where(a => IsReached(state, a.NetworkId)).SelectMany(a => a.Addresses)
                .MinBy(NetworkFamilies.IsV6)?.Split('/')[0];

    /// <summary>The port for routes that name none; null if the program has opened none, or several.</summary>
    /// <param name="listens">See <see cref="ServiceTaskStatus.Listens"/>.</param>
    internal static int? ChoosePort(IReadOnlyList<string> listens) => TcpPorts(listens) switch
    {
        [var only] => only,
        var open => UsualPorts.Where(open.Contains).Cast<int?>().FirstOrDefault(),
    };

    internal static List<int> TcpPorts(IReadOnlyList<string> listens) =>
    [
        .. listens.Select(text => text.EndsWith(Tcp, StringComparison.Ordinal)
            && ushort.TryParse(text.AsSpan()[..^Tcp.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0)
            .Where(port => port > 0),
    ];

    /// <summary>The reason why the service's routes cannot reach its tasks; null if they can, or if it has none.</summary>
    internal static string? FindProblem(ClusterState state, Service service)
    {
        var networks = service.Spec.TaskTemplate.Networks;
        if (state.RouteIndex.ByService.GetValueOrDefault(service.Id)?.Ports is not { } ports || networks.Count == 0)
            return null;
        if (networks.Any(n => n.Target == HostNetwork))
            return ports.HasUnnamed ? $"service {service.Spec.Name} is on its host's network, so its routes have to name their port" : null;
        return networks.Any(n => PredefinedNetworks.Find(n.Target) is null && IsReached(state, new(n.Target)))
            ? null
            : $"the proxy cannot reach service {service.Spec.Name}: give it a network of the cluster that is not internal";
    }

    /// <summary>The canary of the service's update if its requests are weighted or judged; otherwise null.</summary>
    internal static CanaryConfig? CanaryOf(ClusterState state, Service service) =>
        service.UpdateStatus is { State: UpdateState.Updating or UpdateState.Paused, IsPromoted: false }
        && CanaryOptions.Effective(service.Spec) is { } canary && (canary.Weight is not null || canary.MaxErrorShare is not null)
        && ServesOldVersion(state, service)
            ? canary
            : null;

    /// <summary>The tasks of the present template get no requests: they have failed as a canary, and other tasks can respond.</summary>
    internal static bool HasFailedCanary(ClusterState state, Service service) =>
        service.UpdateStatus is { HasCanaryFailed: true } && ServesOldVersion(state, service);

    private static bool ServesOldVersion(ClusterState state, Service service) =>
        state.Tasks.IndexFor(service.Id).Templates.Any(t => t.Tasks.Serving > 0 && !ReferenceEquals(t.Template, service.Spec.TaskTemplate));

    private static bool IsReached(ClusterState state, NetworkId id) =>
        state.Networks.GetValueOrDefault(id) is not { } network || !(network.Internal || DirectNetworks.Contains(network));
}
