using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The kernel's objects of which tunnels consist.</summary>
/// <param name="Routes">Those of the mesh device, in all tables.</param>
internal sealed record TunnelDump(
    IReadOnlyList<LinkInfo> Links, IReadOnlyList<NeighbourInfo> Neighbours, IReadOnlyList<RouteInfo> Routes,
    IReadOnlyList<RoutingRule> Rules)
{
    /// <summary>The IPv4 addresses of the mesh device.</summary>
    internal IReadOnlyList<IPAddress> MeshAddresses { get; init; } = [];
}

/// <summary>
/// The drift of the tunnels' entries. An entry consists of several kernel objects. It is intact if all of them are right, and damaged if
/// only some exist, one is wrong, or its device is damaged.
/// </summary>
internal sealed class TunnelDrift(LinkNames names, TunnelTable table, TunnelDump dump)
{
    private readonly ILookup<(int Link, NeighbourKind Kind), NeighbourInfo> entries =
        dump.Neighbours.Where(entry => entry.IsStatic || entry.Kind == NeighbourKind.Tunnel).ToLookup(entry => (entry.Link, entry.Kind));

    private readonly PeerPathPlan paths = new(table);

    /// <summary>The MAC of an interface with IPv6 alone is a hash of its address, so it can only be compared with known ones.</summary>
    private readonly Dictionary<PhysicalAddress, IPAddress> ipv6ByMac = table.Endpoints.Select(endpoint => endpoint.Address)
        .Concat(dump.Neighbours.Where(entry => entry is { Kind: NeighbourKind.Arp, IsStatic: true }).Select(entry => entry.Address))
        .OfType<IPAddress>().Where(address => address.AddressFamily == AddressFamily.InterNetworkV6)
        .DistinctBy(LinkNames.Mac).ToDictionary(LinkNames.Mac);

    /// <summary>Divides this instance's entries in the kernel.</summary>
    /// <param name="bridges">The bridges of this host's networks, by network ID.</param>
    /// <param name="formerPeers">
    /// Hosts for which this instance may have made routing rules, besides those of the table. A rule does not name its owner.
    /// </param>
    internal (TunnelEntries Intact, TunnelEntries Damaged) Classify(
        IReadOnlyDictionary<string, string> bridges, IEnumerable<IPAddress> formerPeers)
    {
        var devices = dump.Links.Where(link => names.VxlanOf(link.Name) is not null).Select(link =>
        {
            var tunnel = new Tunnel(names.VxlanOf(link.Name)!.Value, dump.Links.FirstOrDefault(l => l.Index == link.Master)?.Name ?? "");
            return (Link: link, Tunnel: tunnel, IsIntact: IsIntact(link, tunnel, bridges));
        }).ToList();
        var mesh = devices.Find(device => device.Tunnel.Vxlan == TunnelEntries.MeshId);
        var tunnels = devices.ToLookup(device => device.IsIntact, device => device.Tunnel);
        var peers = Peers(mesh.Link, formerPeers).ToLookup(peer => mesh.IsIntact && peer.IsIntact, peer => peer.Entry);
        var neighbours = devices.Where(device => device.Tunnel.Vxlan != TunnelEntries.MeshId)
            .SelectMany(device => Neighbours(device.Link, device.Tunnel.Vxlan).Concat(DualStack(device.Link, device.Tunnel.Vxlan))
                .Select(neighbour => (neighbour.Entry, IsIntact: device.IsIntact && neighbour.IsIntact)))
            .ToLookup(neighbour => neighbour.IsIntact, neighbour => neighbour.Entry);
        var routes = dump.Routes.Where(route => route is { Table: RouteInfo.MainTable, Destination.PrefixLength: 32, Gateway: not null })
            .ToLookup(
                route => mesh.IsIntact && Equals(route.Source, table.Local),
                route => new TunnelRoute(route.Destination.BaseAddress, route.Gateway!));
        var floods = (from device in devices
                      from entry in entries[(device.Link.Index, NeighbourKind.Tunnel)].Where(IsFlood)
                      select (device.IsIntact, Entry: new TunnelFlood(device.Tunnel.Vxlan, entry.Address!)))
            .ToLookup(flood => flood.IsIntact, flood => flood.Entry);
        return (Select(isIntact: true), Select(isIntact: false));

        TunnelEntries Select(bool isIntact) =>
            new([.. tunnels[isIntact]], [.. peers[isIntact]], [.. neighbours[isIntact]], [.. routes[isIntact]])
            {
                Floods = [.. floods[isIntact]],
            };
    }

    private static bool IsFlood(NeighbourInfo entry) => entry.Address is not null && NeighbourMessages.FloodMac.Equals(entry.Mac);

    private bool IsDerived(NeighbourInfo entry) => entry.Mac is { } mac && mac.Equals(LinkNames.Mac(AddressOf(mac)));

    private IPAddress AddressOf(PhysicalAddress mac) => ipv6ByMac.GetValueOrDefault(mac) ?? LinkNames.AddressOf(mac);

    private static bool Resolves(NeighbourInfo arp) => arp.Address is { } address && LinkNames.Mac(address).Equals(arp.Mac);

    private bool IsIntact(LinkInfo link, Tunnel tunnel, IReadOnlyDictionary<string, string> bridges)
    {
        var network = table.Networks.FirstOrDefault(candidate => candidate.Vxlan == tunnel.Vxlan);
        var isConnected = network is null
            ? tunnel == TunnelEntries.Mesh && dump.MeshAddresses.Contains(table.Local ?? IPAddress.None) == paths.IsNumberOnMesh
            : bridges.GetValueOrDefault(network.NetworkId) == tunnel.Bridge
                && link.Port == TunnelKernel.PortOptions(table, tunnel.Vxlan);
        // A device's source is corrected in place, but its family is fixed. Without a source, only the entries show the family.
        var family = paths.SourceOf(tunnel.Vxlan).AddressFamily;
        return table.Local is { } local && isConnected && link.IsEnabled && LinkNames.Mac(local).Equals(link.Mac)
            && link.Vxlan is { Learns: false } vxlan && vxlan.Vni == tunnel.Vxlan && vxlan.Port == table.PortOf(tunnel.Vxlan)
            && (vxlan.Local?.AddressFamily ?? family) == family
            && entries[(link.Index, NeighbourKind.Tunnel)]
                .All(entry => (IsDerived(entry) || IsFlood(entry)) && entry.Address?.AddressFamily == family);
    }

    /// <summary>The hosts to which the device sends the frames for each address.</summary>
    private ILookup<IPAddress, IPAddress?> Remotes(int? link) => entries[(link ?? 0, NeighbourKind.Tunnel)].Where(IsDerived)
        .ToLookup(entry => AddressOf(entry.Mac!), entry => entry.IsStatic ? entry.Address : null);

    private HashSet<IPAddress> Resolved(int? link) =>
        [.. entries[(link ?? 0, NeighbourKind.Arp)].Where(Resolves).Select(arp => arp.Address!)];

    private IEnumerable<(TunnelPeer Entry, bool IsIntact)> Peers(LinkInfo? mesh, IEnumerable<IPAddress> formerPeers)
    {
        var (remotes, resolved) = (Remotes(mesh?.Index), Resolved(mesh?.Index));
        var routed = dump.Routes
            .Where(route => route is { Destination.PrefixLength: 0, Gateway: { } via } && route.Table == TunnelRouting.Mark(via))
            .Select(route => route.Gateway!).ToHashSet();
        var rules = dump.Rules.Where(rule => rule.Priority == TunnelRouting.Priority).ToLookup(rule => TunnelRouting.PeerOf(rule.Mark));
        return remotes.Select(remote => remote.Key).Concat(resolved).Concat(routed)
            .Concat(table.Peers.Concat(formerPeers).Where(rules.Contains)).Distinct()
            .Select(peer => (Number: peer, Destination: remotes[peer].Count() == 1 ? remotes[peer].First() : null))
            .Select(peer => (new TunnelPeer(peer.Number, peer.Destination ?? IPAddress.None),
                peer.Destination is not null && resolved.Contains(peer.Number) && routed.Contains(peer.Number)
                    && rules[peer.Number].SequenceEqual([TunnelRouting.ToPeer(peer.Number)])));
    }

    /// <summary>The IPv6 neighbours that have the MAC of an IPv4 address.</summary>
    private IEnumerable<(TunnelNeighbour Entry, bool IsIntact)> DualStack(LinkInfo device, int vxlan) =>
        from entry in entries[(device.Master, NeighbourKind.Arp)]
        where entry.Address?.AddressFamily == AddressFamily.InterNetworkV6 && !Resolves(entry) && IsDerived(entry)
        select (new TunnelNeighbour(vxlan, entry.Address!, IPAddress.None) { Ipv4 = AddressOf(entry.Mac!) }, true);

    private IEnumerable<(TunnelNeighbour Entry, bool IsIntact)> Neighbours(LinkInfo device, int vxlan)
    {
        var (remotes, resolved) = (Remotes(device.Index), Resolved(device.Master));
        var bridged = entries[(device.Index, NeighbourKind.Bridge)].Where(IsDerived).Select(entry => AddressOf(entry.Mac!)).ToHashSet();
        return from address in remotes.Select(remote => remote.Key).Concat(resolved).Concat(bridged).Distinct()
               let peer = remotes[address].Count() == 1 ? remotes[address].First() : null
               select (new TunnelNeighbour(vxlan, address, peer ?? IPAddress.None),
                   peer is not null && resolved.Contains(address) && bridged.Contains(address));
    }
}
