using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// Finds networks for a container: this host's, and the cluster's networks that the container asks for, even if they do not exist on this
/// host yet.
/// </summary>
internal static class ContainerNetworks
{
    /// <summary>Whether the container belongs to a task. Tasks already have their networks and addresses from the managers.</summary>
    internal static bool IsTask(ContainerConfig config) => config.Labels.ContainsKey(TaskLabels.TaskId);

    /// <param name="asked">Names or ids of networks.</param>
    /// <param name="held">The container's addresses on the cluster's networks. No manager is asked about these networks.</param>
    /// <exception cref="NetworkException">The container may not join one of the networks, or no manager answers.</exception>
    internal static async Task<IReadOnlyList<HostNetwork>> FindAsync(
        ContainerServices services, ContainerConfig config, IEnumerable<string> asked, IReadOnlyList<StoredAttachment> held,
        CancellationToken stop)
    {
        var here = await services.Networks.ListNetworksAsync(stop);
        if (IsTask(config))
            return here;
        var found = new List<HostNetwork>();
        foreach (var reference in asked.Distinct(StringComparer.Ordinal))
        {
            var known = ContainerNetworkPlan.Find(reference, here);
            if (known is { IsOfCluster: false } || held.Any(h => h.NetworkId == known?.Id))
                continue;
            if (await services.Cluster.FindAsync(reference, stop) is { } network)
                found.Add(network);
        }

        return [.. found, .. here];
    }

    /// <summary>The networks that a container's network mode and endpoint settings name.</summary>
    internal static IEnumerable<string> Requested(HostConfig host, NetworkingConfig? networking, bool leftMode = false)
    {
        var mode = ContainerNetworkPlan.NameOf(host.NetworkMode);
        if (mode is "host" or "none" || NamespaceModes.ContainerOf(mode) is not null)
            return [];
        return (networking?.EndpointsConfig.Keys ?? []).Select(ContainerNetworkPlan.NameOf).Concat(leftMode ? [] : [mode]);
    }

    /// <summary>The endpoints of a sandbox as the container's state records them. None when the container has no sandbox.</summary>
    internal static async Task<IReadOnlyList<StoredEndpoint>> DescribeAsync(INetworks networks, Sandbox? sandbox)
    {
        if (sandbox is null)
            return [];
        var known = (await networks.ListNetworksAsync(CancellationToken.None)).ToDictionary(n => n.Id, StringComparer.Ordinal);
        return
        [
            .. sandbox.Endpoints.Where(e => !e.IsGatewayOnly).Select(e => new StoredEndpoint(
                e.NetworkId, known.GetValueOrDefault(e.NetworkId)?.Name ?? e.NetworkId, $"{e.Address}", e.PrefixLength,
                e.Gateway?.ToString() ?? "",
                string.Join(':', e.Mac.GetAddressBytes().Select(b => b.ToString("x2", CultureInfo.InvariantCulture))),
                known.GetValueOrDefault(e.NetworkId)?.Driver ?? "bridge")
            {
                Address6 = e.Address6?.ToString(),
                PrefixLength6 = e.PrefixLength6,
                Gateway6 = e.Gateway6?.ToString(),
                IsRouted = known.GetValueOrDefault(e.NetworkId)?.Bridge.Ipv4Mode == GatewayMode.Routed,
                IsRouted6 = known.GetValueOrDefault(e.NetworkId)?.Bridge.Ipv6Mode == GatewayMode.Routed,
            }),
        ];
    }
}
