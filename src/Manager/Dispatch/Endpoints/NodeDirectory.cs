using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>All nodes, and the ring in which they probe each other's tunnels.</summary>
internal sealed class NodeDirectory
{
    /// <summary>Each node probes this many others, and as many probe it. So every node's path is checked at a constant cost.</summary>
    private const int ProbedPeers = 2;

    private readonly Dictionary<NodeId, NodeEntry> entries = [];
    private ImmutableSortedSet<NodeId> ring = [];

    /// <summary>The nodes that are members of the cluster.</summary>
    internal HashOrderedSet<NodeEntry> Members { get; } = new();

    /// <summary>The members that can only call out.</summary>
    internal HashOrderedSet<NodeEntry> BehindNat { get; } = new();

    /// <summary>In a small cluster all nodes are each other's peers, and every node gets all backends.</summary>
    internal bool IsLarge => HashRange.MaxBitsFor(Members.Count) > 0;

    /// <summary>Also for a node that was removed: its tasks and its session may outlast it.</summary>
    internal NodeEntry this[NodeId id] => entries.TryGetValue(id, out var known) ? known : entries[id] = new(id);

    internal NodeEntry? Find(NodeId id) => entries.GetValueOrDefault(id);

    /// <summary>Forgets a removed node when nothing refers to it.</summary>
    internal void Prune(NodeEntry node)
    {
        if (node is { Location.State: null, Networks.Count: 0, Feed: null })
            entries.Remove(node.Id);
    }

    internal void Set(NodeEntry node, NodeLocation location)
    {
        MarkNeighbours(node);
        node.Location = location;
        Members.Set(node.Id.Value, location.State is null ? null : node);
        BehindNat.Set(node.Id.Value, location.IsBehindNat ? node : null);
        ring = location.IsConnected ? ring.Add(node.Id) : ring.Remove(node.Id);
        MarkNeighbours(node);
    }

    internal void MarkAll(FeedParts parts)
    {
        foreach (var node in entries.Values)
            node.Mark(parts);
    }

    /// <summary>The nodes that this one probes.</summary>
    internal IEnumerable<NodeEntry> Successors(NodeEntry node) => Along(node, 1);

    /// <summary>The nodes that this one probes, and those that probe it.</summary>
    internal IEnumerable<NodeEntry> Neighbours(NodeEntry node) => Along(node, 1).Concat(Along(node, -1));

    private void MarkNeighbours(NodeEntry node)
    {
        foreach (var other in Neighbours(node))
            other.Mark(FeedParts.Peers);
    }

    private IEnumerable<NodeEntry> Along(NodeEntry node, int direction) => ring.IndexOf(node.Id) is >= 0 and var at
        ? Enumerable.Range(1, Math.Min(ProbedPeers, ring.Count - 1))
            .Select(steps => entries[ring[(at + ring.Count + (steps * direction)) % ring.Count]])
        : [];
}
