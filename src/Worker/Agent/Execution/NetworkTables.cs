using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Converts the manager's networks and tunnels to this host's types.</summary>
internal static class NetworkTables
{
    internal static HostNetwork From(Shared.Model.Network network) => new()
    {
        Id = network.Id.Value,
        Name = network.Name,
        Driver = network.Driver,
        Internal = network.Internal,
        IsIngress = network.Ingress,
        Macvlan = network.Driver == MacvlanOptions.Driver ? MacvlanSettings.From(network.Options) : null,
        Subnets = [.. network.Ipam.Config.Where(c => !string.IsNullOrEmpty(c.Subnet)).Select(c => SubnetOf(c.Subnet!, c.Gateway))],
        Mtu = NetworkMtu.FromOptions(network.Options),
    };

    /// <param name="endpoints">The table's, converted.</param>
    internal static TunnelTable From(OverlayTable table, ImmutableArray<TunnelEndpoint> endpoints) => new()
    {
        Local = table.Address.Length == 0 ? null : IPAddress.Parse(table.Address),
        MaxMtu = table.Mtu,
        Port = table.Port,
        WireGuard = table.WireGuard,
        Path = table.Path is { } own ? From(own) : null,
        Peers = [.. Read(table.Peers)],
        Paths = [.. table.Paths.Select(From).OfType<TunnelPath>()],
        Probed = [.. Read(table.Probed)],
        Networks =
        [
            .. table.Networks.Select(n => new TunnelNetwork(n.NetworkId.Value, n.Vxlan)
            {
                HasIpv6 = n.HasIpv6, IsEncrypted = n.Encrypted, IsRouted = n.Routed, HasMulticast = n.Multicast, Floods = n.Floods,
            }),
        ],
        Keys = [.. table.Keys.SelectMany(k => Read([k.Peer]), (key, peer) => new TunnelPeerKey(peer, key.Key))],
        Endpoints = endpoints,
    };

    /// <summary>Null if an address is invalid.</summary>
    internal static TunnelEndpoint? From(RemoteEndpoint remote) =>
        AddressText.TryRead(remote.Address, out var address) && AddressText.TryRead(remote.Peer, out var peer)
            ? new(remote.NetworkId.Value, address, peer) { Ipv4 = AddressText.TryRead(remote.Ipv4, out var same) ? same : null }
            : null;

    internal static PortProtocol From(string protocol) =>
        protocol switch { "udp" => PortProtocol.Udp, "sctp" => PortProtocol.Sctp, _ => PortProtocol.Tcp };

    private static TunnelPath? From(PeerPath path) =>
        AddressText.TryRead(path.Peer, out var peer) && AddressText.TryRead(path.Endpoint, out var endpoint)
            ? new(peer, endpoint)
            {
                Bound = Read([path.Bound ?? ""]).FirstOrDefault(),
                WireGuard = path.WireGuard, Inner = Read([path.WireGuard?.Address ?? ""]).FirstOrDefault(),
            }
            : null;

    /// <summary>Skips invalid addresses, so that one of them does not cost the whole table: the addresses come from many nodes.</summary>
    private static IEnumerable<IPAddress> Read(IEnumerable<string> addresses) =>
        addresses.Select(a => AddressText.TryRead(a, out var read) ? read : null).OfType<IPAddress>();

    private static Subnet SubnetOf(string prefix, string? gateway)
    {
        var network = IPNetwork.Parse(prefix);
        return new Subnet(network, string.IsNullOrEmpty(gateway) ? First(network) : IPAddress.Parse(gateway.Split('/')[0]));
    }

    private static IPAddress First(IPNetwork network)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        bytes[^1]++;
        return new IPAddress(bytes);
    }
}
