using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The data addresses and keys of some nodes, in <see cref="TableOrder"/>.</summary>
internal sealed record PeerList(IReadOnlyList<string> Addresses, IReadOnlyList<PeerKey> Keys)
{
    internal static PeerList From(IEnumerable<NodeEntry> nodes)
    {
        var located = nodes.Select(node => node.Location).Where(location => location.Address is not null).ToList();
        return new(
            [.. located.Select(l => l.Address!).Distinct().Order(StringComparer.Ordinal)],
            [.. located.Where(l => l.Key is not null).Select(l => new PeerKey(l.Address!, l.Key!)).Distinct().Order(TableOrder.Keys)]);
    }
}

/// <summary>A cache of the peer lists of the cluster's and the networks' members, so that each is sorted once for all nodes.</summary>
internal sealed class PeerLists
{
    private readonly Dictionary<HashOrderedSet<NodeEntry>, Dictionary<HashRange, PeerList>> bySet = [];

    internal PeerList For(HashOrderedSet<NodeEntry> nodes, HashRange range)
    {
        var ranges = bySet.GetValueOrDefault(nodes) ?? (bySet[nodes] = []);
        return ranges.GetValueOrDefault(range) ?? (ranges[range] = PeerList.From(nodes.In(range)));
    }

    /// <summary>Must be called when the set changes, or the address or key of one of its nodes.</summary>
    internal void Invalidate(HashOrderedSet<NodeEntry> nodes) => bySet.Remove(nodes);
}
