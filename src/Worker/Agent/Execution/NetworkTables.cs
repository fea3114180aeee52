using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Macvlan;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Converts the manager's networks and endpoints to this host's types.</summary>
internal static class NetworkTables
{
    internal static HostNetwork From(Shared.Model.Network network) => new()
    {
        Id = network.Id.Value,
        Name = network.Name,
        Driver = network.Driver,
        Internal = network.Internal,
        Macvlan = network.Driver == MacvlanOptions.Driver ? MacvlanSettings.From(network.Options) : null,
        Subnets = [.. network.Ipam.Config.Where(c => !string.IsNullOrEmpty(c.Subnet)).Select(c => SubnetOf(c.Subnet!, c.Gateway))],
        Mtu = NetworkMtu.FromOptions(network.Options),
    };

    /// <param name="epoch">Added to the version, so that the tables of another cluster count as newer than those of the former one.</param>
    internal static ServiceTable From(EndpointTable table, ulong epoch) => new()
    {
        Version = epoch + table.Version,
        Ports =
        [
            .. table.Ports.Where(p => p.HostIp is null || AddressText.TryRead(p.HostIp, out _))
                .GroupBy(p => (p.ServiceId, p.PublishedPort, p.Protocol, p.HostIp), (_, targets) => From([.. targets])),
        ],
        Names = [.. table.Names.Select(n => new ServiceName(n.NetworkId.Value, n.Name, [.. Read(n.Addresses)]))],
        VirtualAddresses =
        [
            .. table.VirtualAddresses.SelectMany(
                v => Read([v.Address]).Select(a => new VirtualAddress(v.NetworkId.Value, a, [.. Read(v.Backends)]))),
        ],
    };

    internal static TunnelTable From(OverlayTable table) => new()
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
                HasIpv6 = n.HasIpv6, IsEncrypted = n.Encrypted, IsRouted = n.Routed, HasMulticast = n.Multicast,
            }),
        ],
        Keys = [.. table.Keys.SelectMany(k => Read([k.Peer]), (key, peer) => new TunnelPeerKey(peer, key.Key))],
        Endpoints =
        [
            .. table.Endpoints.SelectMany(
                e => Read([e.Address])
                    .Zip(Read([e.Peer]), (address, peer) => new Network.Overlay.TunnelEndpoint(e.NetworkId.Value, address, peer)
                    {
                        Ipv4 = AddressText.TryRead(e.Ipv4, out var same) ? same : null,
                    })),
        ],
    };

    /// <summary>Every address that a published port, a virtual address or a service's name leads to.</summary>
    internal static ImmutableHashSet<string> Backends(EndpointTable? table) =>
        table is null
            ? []
            : [.. table.Ports.SelectMany(p => p.Backends), .. table.VirtualAddresses.SelectMany(v => v.Backends), .. DnsAddresses(table)];

    /// <summary>
    /// The addresses that clients get from a look-up of a service's name, without those of <c>tasks.NAME</c>: its clients choose among all
    /// tasks.
    /// </summary>
    internal static ImmutableHashSet<string> DnsAddresses(EndpointTable? table) =>
        table is null
            ? []
            : [.. table.Names.Where(n => !n.Name.StartsWith(TaskNames.Prefix, StringComparison.Ordinal)).SelectMany(n => n.Addresses)];

    internal static PortProtocol From(string protocol) =>
        protocol switch { "udp" => PortProtocol.Udp, "sctp" => PortProtocol.Sctp, _ => PortProtocol.Tcp };

    /// <summary>The invalid addresses in the table, for the log.</summary>
    internal static IEnumerable<string> Unreadable(EndpointTable table) =>
        table.Ports.SelectMany(p => p.HostIp is { } own ? p.Backends.Append(own) : p.Backends)
            .Concat(table.Names.SelectMany(n => n.Addresses)).Concat(table.VirtualAddresses.SelectMany(v => v.Backends.Append(v.Address)))
            .Where(a => !AddressText.TryRead(a, out _)).Distinct(StringComparer.Ordinal);

    /// <param name="targets">The entries of one port: the present target, and former ones during an update.</param>
    private static PublishedPort From(List<PublishedEndpoint> targets)
    {
        var port = targets.Find(p => p.UntilVersion is null) ?? targets[0];
        return new()
        {
            ServiceId = port.ServiceId.Value,
            ServiceName = port.ServiceName,
            Protocol = From(port.Protocol),
            Port = port.PublishedPort,
            TargetPort = port.TargetPort,
            IsInternal = port.IsInternal,
            HostIp = port.HostIp is null ? null : IPAddress.Parse(port.HostIp),
            Backends =
            [
                .. targets.Where(p => p.UntilVersion is not null).Prepend(port).SelectMany(
                    p => Read(p.Backends),
                    (p, address) => new Backend(address) { TargetPort = p.TargetPort == port.TargetPort ? null : p.TargetPort }),
            ],
        };
    }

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
