using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The kernel's IPv6 objects of the mesh device, and all of its IPv6 routing rules.</summary>
internal sealed record Ipv6MeshDrift(
    IReadOnlyList<NeighbourInfo> Neighbours, IReadOnlyList<RouteInfo> Routes, IReadOnlyList<RoutingRule> Rules)
{
    internal static RoutingRule RuleOf(IPAddress peer) => TunnelRouting.ToPeer(peer) with { Family = AddressFamily.InterNetworkV6 };

    /// <summary>The entries of which every object is right, and those of which any object exists.</summary>
    /// <param name="local">This host's number.</param>
    /// <param name="formerPeers">Hosts for which this instance may have made routing rules. A rule does not name its owner.</param>
    internal (Ipv6MeshEntries Intact, Ipv6MeshEntries Found) Classify(IPAddress? local, IEnumerable<IPAddress> formerPeers)
    {
        var neighbours = Neighbours.Where(entry => entry.IsStatic).Select(entry => (Peer: Ipv6MeshPlan.NumberOf(entry.Address), entry.Mac))
            .Where(entry => entry.Peer is not null).ToLookup(entry => entry.Peer!, entry => entry.Mac);
        var routes = Routes.Select(route => (Route: route, Peer: Ipv6MeshPlan.NumberOf(route.Gateway))).Where(via => via.Peer is not null)
            .ToList();
        var routed = routes.Where(via => via.Route.Destination.PrefixLength == 0 && via.Route.Table == TunnelRouting.Mark(via.Peer!))
            .Select(via => via.Peer!).ToHashSet();
        var rules = Rules.ToHashSet();
        var peers = neighbours.Select(entry => entry.Key).Concat(routed).Concat(formerPeers.Where(peer => rules.Contains(RuleOf(peer))))
            .ToHashSet();
        var tasks = routes.FindAll(via => via.Route is { Table: RouteInfo.MainTable, Destination.PrefixLength: 128 });
        var source = local is null ? null : Ipv6MeshPlan.AddressOf(local);
        return (
            new([.. peers.Where(IsIntact)], [.. tasks.Where(via => Equals(via.Route.Source, source)).Select(ToRoute)]),
            new([.. peers], [.. tasks.Select(ToRoute)]));

        bool IsIntact(IPAddress peer) =>
            neighbours[peer].Contains(LinkNames.Mac(peer)) && routed.Contains(peer) && rules.Contains(RuleOf(peer));

        static TunnelRoute ToRoute((RouteInfo Route, IPAddress? Peer) via) => new(via.Route.Destination.BaseAddress, via.Peer!);
    }
}
