using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The numbers, keys and paths of some nodes, in <see cref="TableOrder"/>.</summary>
internal sealed record PeerList(IReadOnlyList<string> Addresses, IReadOnlyList<PeerKey> Keys, IReadOnlyList<PeerPath> Paths)
{
    private ILookup<string, PeerPath>? byPeer;

    /// <param name="peers">In ordinal order.</param>
    internal IReadOnlyList<PeerPath> PathsOf(IReadOnlyList<string> peers) => Paths.Count == 0
        ? []
        : [.. peers.SelectMany(peer => (byPeer ??= Paths.ToLookup(path => path.Peer, StringComparer.Ordinal))[peer])];

    internal static PeerList From(IEnumerable<NodeEntry> nodes)
    {
        var located = nodes.Select(node => node.Location).Where(location => location.Address is not null).ToList();
        return new(
            [.. located.Select(l => l.Address!).Distinct().Order(StringComparer.Ordinal)],
            [.. located.Where(l => l.Key is not null).Select(l => new PeerKey(l.Address!, l.Key!)).Distinct().Order(TableOrder.Keys)],
            [.. located.Select(l => l.Path).OfType<PeerPath>().Distinct().Order(TableOrder.Paths)]);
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

    /// <summary>Must be called when the set changes, or the number, key or path of one of its nodes.</summary>
    internal void Invalidate(HashOrderedSet<NodeEntry> nodes) => bySet.Remove(nodes);
}
