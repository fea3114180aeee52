using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>The nodes that hold content after its replication.</summary>
/// <param name="Nodes">The nodes that are up and have not failed to take it.</param>
/// <param name="Up">How many nodes are up.</param>
internal sealed record CopyPlacement(IReadOnlyList<NodeId> Nodes, int Up, int Copies)
{
    /// <summary>Null: there are as many copies as stated, or as nodes are up.</summary>
    internal string? Shortage => Math.Min(Copies, Up) is var wanted && Nodes.Count < wanted
        ? $"only {Nodes.Count} of {wanted} copies could be stored: 'orch registry status' shows the nodes that fail"
        : null;

    /// <summary>Whether the stated number of other nodes has confirmed the content.</summary>
    internal bool CanRelease(NodeId node, string digest) =>
        BlobReplicationPlan.Rank(digest, Nodes).Take(Copies).Count(holder => holder != node) == Copies;
}

/// <summary>Decides which other nodes have to take which content, so that the stated number of nodes has each blob.</summary>
internal static class CopyPlacementPlan
{
    /// <param name="nodes">The nodes that answer, this one included.</param>
    /// <param name="held">The content that each node is known to have.</param>
    /// <returns>What to send to each node; empty: there are enough copies, or as many as there are nodes.</returns>
    internal static IReadOnlyDictionary<NodeId, ImmutableArray<RegistryBlob>> Next(
        IEnumerable<RegistryBlob> blobs, IReadOnlyList<NodeId> nodes, int copies, ILookup<NodeId, string> held) => blobs
            .SelectMany(blob => BlobReplicationPlan.Rank(blob.Digest, nodes).Take(copies).Select(node => (Node: node, Blob: blob)))
            .Where(p => !held[p.Node].Contains(p.Blob.Digest))
            .GroupBy(p => p.Node, p => p.Blob)
            .ToDictionary(g => g.Key, g => g.ToImmutableArray());
}
