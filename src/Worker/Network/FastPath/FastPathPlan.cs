using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.FastPath;

/// <summary>The link that has this host's tunnel address, and the subnet of that address.</summary>
internal sealed record HostSegment(FastLink Link, IPNetwork Subnet);

/// <summary>Decides the entries of the fast path. A frame without an entry passes the bridge, so an entry in doubt is left out.</summary>
internal static class FastPathPlan
{
    /// <summary>The networks whose tunnel is a port of a bridge, by network ID.</summary>
    /// <param name="links">The host's links by name.</param>
    internal static Dictionary<string, FastNetwork> Networks(
        LinkNames names, TunnelTable table, IReadOnlyDictionary<string, LinkInfo> links, HostSegment? segment)
    {
        var networks = new Dictionary<string, FastNetwork>(StringComparer.Ordinal);
        foreach (var network in table.Networks)
        {
            if (links.GetValueOrDefault(names.Tunnel(network.Vxlan)) is not { Master: not 0 } tunnel)
                continue;
            networks[network.NetworkId] = new(network.Vxlan, new(tunnel.Name, tunnel.Index))
            {
                Segment = network is { IsRouted: true, IsEncrypted: false } ? segment?.Link : null,
                Gateway = network.Floods ? links.Values.FirstOrDefault(link => link.Index == tunnel.Master)?.Mac : null,
            };
        }

        return networks;
    }

    /// <param name="interfaces">The containers' interfaces on the networks, each with the host's end of its link.</param>
    internal static HashSet<LocalEntry> Local(
        IReadOnlyDictionary<string, FastNetwork> networks, IEnumerable<(EndpointInfo Endpoint, FastLink Veth)> interfaces) =>
    [
        .. from one in interfaces
           let network = networks[one.Endpoint.NetworkId]
           group new LocalEntry(network, one.Endpoint.Mac, one.Veth, Routed(network, one.Endpoint.Address))
               by (network.Vxlan, one.Endpoint.Mac) into same
           where same.Count() == 1
           select same.First(),
    ];

    internal static HashSet<RemoteEntry> Remote(
        IReadOnlyDictionary<string, FastNetwork> networks, TunnelTable table, HostSegment? segment)
    {
        var paths = new PeerPathPlan(table);
        var entries = new HashSet<RemoteEntry>(table.Endpoints.Length, new SameInterface());
        foreach (var endpoint in table.Endpoints)
        {
            if (!networks.ContainsKey(endpoint.NetworkId))
                continue;
            // Of an interface's addresses, the one that can be routed counts.
            var entry = Entry(endpoint);
            if (entry.Address is not null && entries.TryGetValue(entry, out var other) && other.Address is null)
                entries.Remove(other);
            entries.Add(entry);
        }

        return [.. entries];

        RemoteEntry Entry(TunnelEndpoint endpoint)
        {
            var network = networks[endpoint.NetworkId];
            // A host stops routing as soon as encryption is asked for. Its peers accept routed packets until they use WireGuard.
            var path = paths.PathOf(endpoint.Peer);
            var address = path.IsInnerUsed || table.IsWireGuardEnforced ? null : Routed(network, endpoint.Address);
            var isRouted = address is not null && table.WireGuard is null && path.Bound is null && segment!.Subnet.Contains(path.Endpoint);
            return new(network, LinkNames.Mac(endpoint.Ipv4 ?? endpoint.Address), address, isRouted ? path.Endpoint : null);
        }
    }

    /// <summary>The links with an IPv4 address, other than orch's own and the loopback link.</summary>
    internal static HashSet<ClientLink> Clients(LinkNames names, IEnumerable<LinkInfo> links, IEnumerable<AddressInfo> addresses) =>
    [
        .. from link in links
           where link.Name != "lo" && !names.IsOwn(link.Name, link.Alias)
           join own in addresses on link.Index equals own.Link into onLink
           where onLink.Any()
           select new ClientLink(new(link.Name, link.Index), [.. onLink.Select(own => own.Address)]),
    ];

    private static IPAddress? Routed(FastNetwork network, IPAddress? address) =>
        network.Segment is not null && address?.AddressFamily == AddressFamily.InterNetwork ? address : null;

    private sealed class SameInterface : IEqualityComparer<RemoteEntry>
    {
        public bool Equals(RemoteEntry x, RemoteEntry y) => x.Network.Vxlan == y.Network.Vxlan && x.Mac.Equals(y.Mac);

        public int GetHashCode(RemoteEntry obj) => obj.Mac.GetHashCode();
    }
}
