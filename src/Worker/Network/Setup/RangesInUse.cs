using System.Net;
using System.Net.Sockets;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Setup;

/// <summary>The address ranges that a new network cannot use on this host. Only the network thread uses this object.</summary>
internal sealed class RangesInUse(HostState state, HostKernel kernel)
{
    private const int MaxOwnAddresses = 256;

    /// <summary>Lists the IPv4 ranges that this host uses besides the cluster's networks, which cannot use them here.</summary>
    internal IReadOnlyList<TakenRange> BesideCluster() => SubnetPlan.Widest(
        [.. OfNetworks(network => !network.IsOfCluster || network.ConfigFrom is not null)
                .Where(range => range.Prefix.BaseAddress.AddressFamily == AddressFamily.InterNetwork),
            .. OfRoutes(link => link.StartsWith(kernel.Names.BridgePrefix, StringComparison.Ordinal))]);

    /// <summary>Lists the addresses at which other machines may reach this host: all but those of orch's own links.</summary>
    internal IReadOnlyList<string> OwnAddresses() =>
    [
        .. kernel.Bridges.Addresses(withIpv6: true).Where(own => !IPAddress.IsLoopback(own.Address) && !own.Address.IsIPv6LinkLocal)
            .GroupBy(own => own.Link, own => own.Address.ToString())
            .Where(link => kernel.Bridges.FindLink(link.Key) is { } found && !LinkNames.IsOfAny(found.Name, found.Alias))
            .SelectMany(addresses => addresses).Distinct().Order(StringComparer.Ordinal).Take(MaxOwnAddresses),
    ];

    /// <summary>Lists the ranges that one network cannot use.</summary>
    internal IReadOnlyList<TakenRange> BesideNetwork(string networkId, string bridge, bool withIpv6 = false) =>
        [.. OfNetworks(network => network.Id != networkId), .. OfRoutes(link => link == bridge, withIpv6)];

    /// <summary>Lists the ranges of the other networks alone.</summary>
    internal IReadOnlyList<TakenRange> OfOthers(string networkId) => [.. OfNetworks(network => network.Id != networkId)];

    private IEnumerable<TakenRange> OfNetworks(Func<HostNetwork, bool> choose) =>
        from other in state.Networks.Values
        where choose(other.Network)
        from subnet in other.Network.Subnets
        select new TakenRange(subnet.Prefix, $"network {other.Network.Name} ({subnet.Prefix})") { Network = other.Network.Name };

    private IEnumerable<TakenRange> OfRoutes(Func<string, bool> isOwn, bool withIpv6 = false)
    {
        // Few links have routes, and a list of all links would have one for each container.
        var routes = kernel.Bridges.Routes(withIpv6);
        var links = routes.Select(route => route.Link).Distinct().ToDictionary(index => index, kernel.Bridges.FindLink);
        return from route in routes
               let link = links[route.Link]?.Name ?? ""
               where SubnetPlan.IsTaken(route.Destination) && kernel.Names.VxlanOf(link) is null && !isOwn(link)
               select new TakenRange(route.Destination, $"the host's route {route.Destination}{(link.Length > 0 ? " on " + link : "")}")
               {
                   IsDivisible = route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6,
               };
    }
}
