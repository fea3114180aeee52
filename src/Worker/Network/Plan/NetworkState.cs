using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>A network that exists on this host, with its bridge and its addresses.</summary>
internal sealed record NetworkState(HostNetwork Network, string Bridge, int BridgeIndex, int Mtu, LocalAddressPool Pool)
{
    internal string Ranges => string.Join(" and ", Network.Subnets.Select(subnet => subnet.Prefix));

    internal RuledNetwork Rules => new(
        Bridge, [.. Network.Subnets.Select(subnet => subnet.Prefix)], Network.Internal,
        Network.IsIngress ? Network.Bridge with { Isolated = true } : Network.Bridge);

    /// <summary>Gives an endpoint's addresses back to the pool.</summary>
    internal NetworkState Release(EndpointInfo endpoint) =>
        this with { Pool = endpoint.Addresses.Aggregate(Pool, (pool, address) => pool.Release(address)) };

    /// <summary>Returns the subnet of an address that the pool contains.</summary>
    internal Subnet SubnetOf(IPAddress address) => Network.Subnets.First(subnet => subnet.Prefix.Contains(address));

    /// <summary>Whether the wanted network differs from this one only by further ranges.</summary>
    internal bool IsWidenedBy(HostNetwork wanted) => wanted.Subnets.Length > Network.Subnets.Length
        && Network with { Subnets = wanted.Subnets, Mtu = wanted.Mtu } == wanted
            && wanted.Subnets.Take(Network.Subnets.Length).SequenceEqual(Network.Subnets);
}

/// <summary>A network as the rules see it.</summary>
internal readonly record struct RuledNetwork(string Bridge, ImmutableArray<IPNetwork> Prefixes, bool Internal, BridgeSettings Settings)
{
    /// <summary>See <see cref="RoutingSettings.OpensIpv6"/>.</summary>
    internal bool KeepsIpv6Sources { get; init; }

    /// <summary>See <see cref="RoutingSettings.AllowsDirectRouting"/>.</summary>
    internal bool AllowsDirectRouting { get; init; }

    internal bool IsMasqueraded(AddressFamily family) => !Internal && !Settings.KeepsSources
        && Settings.ModeOf(family) != GatewayMode.Routed && !(KeepsIpv6Sources && family == AddressFamily.InterNetworkV6);
}
