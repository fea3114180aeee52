using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The peers of a node with their keys and paths, and those that it probes.</summary>
/// <remarks>
/// In a large cluster two nodes are peers if they share a network, if one publishes a port with a backend on the other, or if one probes
/// the other. The relation must be symmetric: a node accepts tunnel packets from its peers, and keeps its containers from forging such
/// packets only to its peers. A node that can only call out is a peer of all nodes, because any of them may connect to its cluster port.
/// </remarks>
internal sealed class PeerPlan
{
    /// <summary>The node's own number. The shared lists contain it, but a node is not its own peer.</summary>
    private readonly string? own;
    private readonly ListUnion<string> peers = new(StringComparer.Ordinal);
    private readonly ListUnion<PeerKey> keys = new(TableOrder.Keys);
    private readonly ListUnion<PeerPath> paths = new(TableOrder.Paths);

    private PeerPlan(string? own) => this.own = own;

    internal static PeerPlan None { get; } = new(null);

    internal IReadOnlyList<string> Probed { get; private init; } = [];

    internal bool HasPeers => peers.Any(peer => peer != own);

    /// <param name="networks">The networks that the node uses.</param>
    internal static PeerPlan Plan(EndpointMap map, NodeEntry node, IReadOnlyList<Network> networks)
    {
        if (node.Location.Address is not { } own)
            return None;
        var plan = new PeerPlan(own)
        {
            Probed = [.. map.Nodes.Successors(node).Select(other => other.Location.Address).OfType<string>().Where(other => other != own)],
        };
        if (!map.Nodes.IsLarge || node.Location.IsBehindNat)
        {
            plan.AddMembers(map, map.Nodes.Members, withKeys: networks.Any(network => NetworkEncryption.IsOn(network.Options)));
            return plan;
        }

        foreach (var network in networks.Where(network => map.IsMeshed(network.Id)))
            plan.AddMembers(map, map.FindEndpoints(network.Id)!.Members, withKeys: NetworkEncryption.IsOn(network.Options));
        foreach (var pool in map.PortPools)
            plan.AddHosts(map, pool, pool.SubsetFor(node, map.State, isLarge: true).Peers);
        foreach (var range in ServedRanges(map, node))
            plan.Add(range, map.PeerLists.For(map.Nodes.Members, range));
        if (map.Nodes.BehindNat.Count > 0)
            plan.AddMembers(map, map.Nodes.BehindNat, withKeys: false);
        plan.Add(node, PeerList.From(map.Nodes.Neighbours(node)));
        return plan;
    }

    /// <summary>
    /// Marks the peers of nodes whose number, key or path has changed. The ring marks its own, and the clients of these nodes' tasks get
    /// new routes.
    /// </summary>
    internal static void MarkPeersOf(EndpointMap map, IReadOnlyList<NodeEntry> moved, bool hasNewPath)
    {
        if (moved.Count == 0)
            return;
        // A new path changes no route, so nothing else would mark the clients of the node's tasks.
        if (!map.Nodes.IsLarge || hasNewPath)
        {
            map.Nodes.MarkAll(FeedParts.Peers);
            return;
        }

        foreach (var node in map.Nodes.BehindNat.All)
            node.Mark(FeedParts.Peers);
        foreach (var network in moved.SelectMany(node => node.Networks.Keys))
            map.Edit(network).Changed |= FeedParts.Peers;
        foreach (var pool in map.PortPools)
        {
            var subsets = moved.DistinctBy(node => pool.RangeOf(node.Hash)).Select(node => pool.SubsetFor(node, map.State, isLarge: true));
            foreach (var host in subsets.SelectMany(subset => subset.Hosts))
                host.Mark(FeedParts.Peers);
        }
    }

    /// <summary>The peers, keys and paths that the other plan does not have.</summary>
    internal PeerList Except(PeerPlan other)
    {
        // A session's first table would otherwise build the other plan's lists for nothing: 6 % of a new leader's CPU time.
        if (this == None)
            return new([], [], []);
        if (own == other.own)
            return WithoutOwn(new(peers.Except(other.peers), keys.Except(other.keys), paths.Except(other.paths)));
        var (all, less) = (ToList(), other.ToList());
        return new(
            SortedLists.Except(all.Addresses, less.Addresses, StringComparer.Ordinal),
            SortedLists.Except(all.Keys, less.Keys, TableOrder.Keys), SortedLists.Except(all.Paths, less.Paths, TableOrder.Paths));
    }

    /// <summary>The ranges of the nodes that send clients of published ports to this node's tasks.</summary>
    private static HashSet<HashRange> ServedRanges(EndpointMap map, NodeEntry node)
    {
        var served = new HashSet<HashRange>();
        foreach (var task in map.PortPools.Count == 0 || node.Networks.Count == 0 ? [] : map.State.Tasks.OnNode(node.Id))
        {
            if (map.FindEndpoints(task.ServiceId) is { } service && service.PortPool is { } pool
                && service.Tasks.Find(task.Id.Value) is { } placed && BackendPool.IsRouted(placed, isLarge: true))
                served.Add(pool.RangeOf(placed.Hash));
        }

        return served;
    }

    private void AddMembers(EndpointMap map, HashOrderedSet<NodeEntry> members, bool withKeys)
    {
        var list = map.PeerLists.For(members, HashRange.All);
        Add(members, list);
        if (withKeys)
            keys.Add(members, list.Keys);
    }

    private void AddHosts(EndpointMap map, BackendPool pool, IReadOnlyList<string> hosts) =>
        Add(pool, new(hosts, [], map.PeerLists.For(map.Nodes.Members, HashRange.All).PathsOf(hosts)));

    private void Add(object source, PeerList list)
    {
        peers.Add(source, list.Addresses);
        if (list.Paths.Count > 0)
            paths.Add(source, list.Paths);
    }

    private PeerList ToList() => WithoutOwn(new(peers.ToList(), keys.ToList(), paths.ToList()));

    private PeerList WithoutOwn(PeerList list) => new(
        own is null ? list.Addresses : SortedLists.Except(list.Addresses, [own], StringComparer.Ordinal),
        [.. list.Keys.Where(key => key.Peer != own)], [.. list.Paths.Where(path => path.Peer != own)]);
}
