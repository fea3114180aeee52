using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Warns of an MTU that is too large. Each host gives a network the requested MTU, or the largest that fits into its tunnels to other hosts
/// if that is smaller.
/// </summary>
internal static class MtuWarning
{
    /// <summary>
    /// One warning for each network that requests more than this host's tunnels carry; other hosts are assumed to have the same limit.
    /// </summary>
    internal static async Task<IReadOnlyList<string>> BuildAsync(
        IHostNetworks host, IEnumerable<NetworkCreateRequest> networks, CancellationToken stop)
    {
        var asked = networks.Where(n => !DirectNetworks.Contains(n))
            .Select(n => (n.Name, Mtu: NetworkMtu.FromOptions(n.Options))).Where(n => n.Mtu is not null).ToList();
        if (asked.Count == 0 || await host.TunnelMtuAsync(stop) is not { } maxMtu)
            return [];
        return [.. asked.Where(n => n.Mtu > maxMtu).Select(n =>
            $"network {n.Name} has an MTU of {maxMtu}, not {n.Mtu}: longer packets do not fit into the tunnels between the hosts")];
    }
}
