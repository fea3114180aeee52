using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The peers of a node with their keys, and those that it probes.</summary>
/// <remarks>
/// In a large cluster two nodes are peers if they share a network, if one publishes a port with a backend on the other, or if one probes
/// the other. The relation must be symmetric: a node accepts tunnel packets from its peers, and keeps its containers from forging such
/// packets only to its peers.
/// </remarks>
internal sealed class PeerPlan
{
    /// <summary>The node's own data address. The shared lists contain it, but a node is not its own peer.</summary>
    private readonly string? own;
    private readonly ListUnion<string> peers = new(StringComparer.Ordinal);
    private readonly ListUnion<PeerKey> keys = new(TableOrder.Keys);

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
        if (!map.Nodes.IsLarge)
        {
            plan.AddMembers(map, map.Nodes.Members, withKeys: networks.Any(network => NetworkEncryption.IsOn(network.Options)));
            return plan;
        }

        foreach (var network in networks.Where(network => map.IsMeshed(network.Id)))
            plan.AddMembers(map, map.FindEndpoints(network.Id)!.Members, withKeys: NetworkEncryption.IsOn(network.Options));
        foreach (var pool in map.PortPools)
            plan.peers.Add(pool, pool.SubsetFor(node, map.State, isLarge: true).Peers);
        foreach (var range in ServedRanges(map, node))
            plan.peers.Add(range, map.PeerLists.For(map.Nodes.Members, range).Addresses);
        plan.peers.Add(node, PeerList.From(map.Nodes.Neighbours(node)).Addresses);
        return plan;
    }

    /// <summary>
    /// Marks the peers of nodes whose address or key has changed. The ring marks its own, and the clients of these nodes' tasks get new
    /// routes.
    /// </summary>
    internal static void MarkPeersOf(EndpointMap map, IReadOnlyList<NodeEntry> moved)
    {
        if (moved.Count == 0)
            return;
        if (!map.Nodes.IsLarge)
        {
            map.Nodes.MarkAll(FeedParts.Peers);
            return;
        }

        foreach (var network in moved.SelectMany(node => node.Networks.Keys))
            map.Edit(network).Changed |= FeedParts.Peers;
        foreach (var pool in map.PortPools)
        {
            var subsets = moved.DistinctBy(node => pool.RangeOf(node.Hash)).Select(node => pool.SubsetFor(node, map.State, isLarge: true));
            foreach (var host in subsets.SelectMany(subset => subset.Hosts))
                host.Mark(FeedParts.Peers);
        }
    }

    /// <summary>The peers and keys that the other plan does not have, in <see cref="TableOrder"/>.</summary>
    internal (IReadOnlyList<string> Peers, IReadOnlyList<PeerKey> Keys) Except(PeerPlan other)
    {
        if (own == other.own)
            return WithoutOwn(peers.Except(other.peers), keys.Except(other.keys));
        var (all, less) = (WithoutOwn(peers.ToList(), keys.ToList()), other.WithoutOwn(other.peers.ToList(), other.keys.ToList()));
        return (
            SortedLists.Except(all.Peers, less.Peers, StringComparer.Ordinal), SortedLists.Except(all.Keys, less.Keys, TableOrder.Keys));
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
        peers.Add(members, list.Addresses);
        if (withKeys)
            keys.Add(members, list.Keys);
    }

    private (IReadOnlyList<string> Peers, IReadOnlyList<PeerKey> Keys) WithoutOwn(
        IReadOnlyList<string> some, IReadOnlyList<PeerKey> keyed) =>
        ([.. some.Where(peer => peer != own)], [.. keyed.Where(key => key.Peer != own)]);
}
