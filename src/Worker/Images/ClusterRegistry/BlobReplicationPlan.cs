using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Decides which of the registry's blobs a node fetches and which it releases.</summary>
/// <param name="Fetch">Content that it should keep and does not have.</param>
/// <param name="Release">Content that other nodes keep, or that no repository names any more.</param>
internal sealed record BlobReplicationPlan(ImmutableArray<RegistryBlob> Fetch, ImmutableArray<string> Release)
{
    /// <summary>
    /// The nodes in the order in which they keep a blob (rendezvous hashing): the first ones have it. If a node comes or goes, only the
    /// content that it keeps has to move.
    /// </summary>
    internal static ImmutableArray<NodeId> Rank(string digest, IEnumerable<NodeId> nodes) =>
        [.. nodes.OrderByDescending(n => Weight(digest, n)).ThenBy(n => n)];

    /// <summary>
    /// The other nodes in the order in which a node asks them for a blob: those first that keep it. Each node begins with another one of
    /// them, so that many nodes that pull the same image do not all wait for one.
    /// </summary>
    /// <param name="nodes">All of them, in the same order on every node.</param>
    internal static ImmutableArray<NodeId> Sources(string digest, NodeId self, IReadOnlyList<NodeId> nodes, int copies)
    {
        var ranked = Rank(digest, nodes.Where(n => n != self));
        var keepers = Math.Min(copies, ranked.Length);
        var first = keepers > 0 ? nodes.Count(n => n.CompareTo(self) < 0) % keepers : 0;
        return [.. ranked[first..keepers], .. ranked[..first], .. ranked[keepers..]];
    }

    /// <param name="named">Everything that the repositories name.</param>
    /// <param name="have">The digests on this node.</param>
    /// <param name="nodes">The nodes that can keep content.</param>
    internal static BlobReplicationPlan For(
        IReadOnlyList<RegistryBlob> named, IReadOnlySet<string> have, NodeId self, IReadOnlyList<NodeId> nodes, int copies)
    {
        var own = named.Where(b => IsAmongFirst(b.Digest, self, nodes, copies)).ToList();
        return new([.. own.Where(b => !have.Contains(b.Digest))],
            [.. have.Except(own.Select(b => b.Digest), StringComparer.Ordinal).Order(StringComparer.Ordinal)]);
    }

    private static bool IsAmongFirst(string digest, NodeId self, IReadOnlyList<NodeId> nodes, int copies)
    {
        if (!nodes.Contains(self))
            return false;
        if (nodes.Count <= copies)
            return true;
        var own = Weight(digest, self);
        return nodes.Count(
            n => n != self && Weight(digest, n) is var other && (other > own || (other == own && n.CompareTo(self) < 0))) < copies;
    }

    /// <summary>The same number on every node and in every release.</summary>
    private static ulong Weight(string digest, NodeId node)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.ASCII.GetBytes($"{node.Value}/{digest}"), hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }
}
