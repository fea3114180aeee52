using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>A name with one of its addresses, or an address with its node's data address.</summary>
internal readonly record struct EndpointRow(string Key, string Value) : IComparable<EndpointRow>
{
    public int CompareTo(EndpointRow other) =>
        string.CompareOrdinal(Key, other.Key) is var order and not 0 ? order : string.CompareOrdinal(Value, other.Value);
}

/// <summary>
/// One version of a network's names and locations. It is immutable, and all nodes on the network share it. Each row has the number of its
/// sources, because services and containers can share an alias.
/// </summary>
/// <param name="Names">A row with an empty address makes the name exist while it has no addresses.</param>
internal sealed record NetworkRows(BTreeMap<EndpointRow, int> Names, BTreeMap<EndpointRow, int> Locations)
{
    internal static NetworkRows Empty { get; } = new(BTreeMap<EndpointRow, int>.Empty, BTreeMap<EndpointRow, int>.Empty);

    internal bool HasName(string name) => Names.From(new(name, "")).FirstOrDefault().Key.Key == name;
}

/// <summary>The names, locations and virtual addresses on one network, and the nodes that get them.</summary>
internal sealed class NetworkEndpoints(NetworkId id)
{
    private EditBatch batch = new();
    private NetworkRows edited = NetworkRows.Empty;

    internal NetworkId Id { get; } = id;

    /// <summary>The rows as of the last <see cref="Publish"/>.</summary>
    internal NetworkRows Rows { get; private set; } = NetworkRows.Empty;

    internal HashOrderedSet<NodeEntry> Members { get; } = new();

    internal HashSet<BackendPool> Pools { get; } = [];

    /// <summary>The parts that the members must compare because of edits other than those of rows.</summary>
    internal FeedParts Changed { get; set; }

    /// <summary>The value of <see cref="HashRange.MaxBitsFor"/> by which the pools were divided last.</summary>
    internal int MaxBits { get; set; }

    internal bool IsEmpty => Members.Count + Pools.Count + Rows.Names.Count + Rows.Locations.Count == 0;

    /// <param name="sign">1 to add the row, -1 to take it out.</param>
    internal void CountName(string name, string address, int sign) =>
        edited = edited with { Names = edited.Names.AddCount(new(name, address), sign, batch) };

    internal void CountLocation(string address, string peer, int sign) =>
        edited = edited with { Locations = edited.Locations.AddCount(new(address, peer), sign, batch) };

    /// <summary>Ends a batch of edits. Returns the parts that the members must compare.</summary>
    internal FeedParts Publish()
    {
        var parts = Differs(edited.Names, Rows.Names) || Differs(edited.Locations, Rows.Locations) ? Changed | FeedParts.Rows : Changed;
        (Rows, batch, Changed) = (edited, new(), FeedParts.None);
        return parts;

        static bool Differs(BTreeMap<EndpointRow, int> now, BTreeMap<EndpointRow, int> before) =>
            now.ChangesSince(before).Any(row => row.Before == 0 || row.After == 0);
    }
}
