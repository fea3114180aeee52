using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The peers of a node with their keys, in <see cref="TableOrder"/>, and those that it probes.</summary>
/// <remarks>
/// In a large cluster two nodes are peers if they share a network, if one publishes a port with a backend on the other, or if one probes
/// the other. The relation must be symmetric: a node accepts tunnel packets from its peers, and keeps its containers from forging such
/// packets only to its peers.
/// </remarks>
internal sealed record PeerPlan(IReadOnlyList<string> Peers, IReadOnlyList<PeerKey> Keys, IReadOnlyList<string> Probed)
{
    internal static PeerPlan None { get; } = new([], [], []);

    /// <param name="networks">The networks that the node uses.</param>
    internal static PeerPlan Plan(EndpointMap map, NodeEntry node, IReadOnlyList<Network> networks)
    {
        if (node.Location.Address is not { } own)
            return None;
        var encrypted = networks.Where(n => NetworkEncryption.IsOn(n.Options)).ToList();
        var (peers, keyed) = map.Nodes.IsLarge
            ? (Members(map, networks).Concat(MeshPeers(map, node)).Concat(map.Nodes.Neighbours(node)), Members(map, encrypted))
            : (map.Nodes.Members.All, encrypted.Count > 0 ? map.Nodes.Members.All : []);
        return new(
            [.. Others(peers).Select(l => l.Address!).Distinct().Order(StringComparer.Ordinal)],
            [.. Others(keyed).Where(l => l.Key is not null).Select(l => new PeerKey(l.Address!, l.Key!)).Distinct().Order(TableOrder.Keys)],
            [.. Others(map.Nodes.Successors(node)).Select(l => l.Address!)]);

        IEnumerable<NodeLocation> Others(IEnumerable<NodeEntry> nodes) =>
            nodes.Select(other => other.Location).Where(other => other.Address is not null && other.Address != own);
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
            foreach (var host in moved.DistinctBy(node => pool.RangeOf(node.Hash)).SelectMany(node => Hosts(map, pool, node)))
                host.Mark(FeedParts.Peers);
        }
    }

    private static IEnumerable<NodeEntry> Members(EndpointMap map, IEnumerable<Network> networks) =>
        networks.Where(n => map.IsMeshed(n.Id)).SelectMany(n => map.FindEndpoints(n.Id)!.Members.All);

    private static IReadOnlyList<NodeEntry> Hosts(EndpointMap map, BackendPool pool, NodeEntry client) =>
        pool.SubsetFor(client, map.State, isLarge: true).Hosts;

    /// <summary>The nodes of the backends to which this node sends clients, and the nodes that send clients to this node's tasks.</summary>
    private static IEnumerable<NodeEntry> MeshPeers(EndpointMap map, NodeEntry node)
    {
        if (map.PortPools.Count == 0)
            return [];
        var served = new HashSet<HashRange>();
        foreach (var task in node.Networks.Count == 0 ? [] : map.State.Tasks.OnNode(node.Id))
        {
            if (map.FindEndpoints(task.ServiceId) is { } service && service.Pools.Find(p => p.Address is null) is { } pool
                && service.Tasks.Find(task.Id.Value) is { } placed && BackendPool.IsRouted(placed, isLarge: true))
                served.Add(pool.RangeOf(placed.Hash));
        }

        return map.PortPools.SelectMany(pool => Hosts(map, pool, node)).Concat(served.SelectMany(map.Nodes.Members.In));
    }
}
