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

    internal static bool HasKey(BTreeMap<EndpointRow, int> rows, string key) =>
        rows.TryGetCeiling(new(key, ""), out var first) && first.Key.Key == key;

    internal bool HasName(string name) => HasKey(Names, name);
}

/// <summary>The names, locations and virtual addresses on one network, and the nodes that get them.</summary>
internal sealed class NetworkEndpoints(NetworkId id)
{
    private readonly Dictionary<string, Standby> standby = new(StringComparer.Ordinal);
    private readonly HashSet<string> editedStandby = new(StringComparer.Ordinal);
    private EditBatch batch = new();
    private NetworkRows edited = NetworkRows.Empty;

    internal NetworkId Id { get; } = id;

    /// <summary>The rows as of the last <see cref="Publish"/>.</summary>
    internal NetworkRows Rows { get; private set; } = NetworkRows.Empty;

    internal RowBuckets NameBuckets { get; } = new();

    internal RowBuckets LocationBuckets { get; } = new();

    internal HashOrderedSet<NodeEntry> Members { get; } = new();

    internal HashSet<BackendPool> Pools { get; } = [];

    /// <summary>The parts that the members must compare because of edits other than those of rows.</summary>
    internal FeedParts Changed { get; set; }

    /// <summary>The value of <see cref="HashRange.MaxBitsFor"/> by which the pools were divided last.</summary>
    internal int MaxBits { get; set; }

    internal bool IsEmpty => Members.Count + Pools.Count + Rows.Names.Count + Rows.Locations.Count == 0;

    /// <param name="sign">1 to add the row, -1 to take it out.</param>
    internal void CountName(string name, string address, int sign)
    {
        CountRow(name, address, sign);
        if (standby.ContainsKey(name))
            editedStandby.Add(name);
    }

    /// <summary>
    /// Counts an address that the name has only while it has no regular one. So a hostname that an old and a new task share leads to the
    /// one that serves.
    /// </summary>
    internal void CountStandbyName(string name, string address, int sign)
    {
        var counts = (standby.GetValueOrDefault(name) ?? (standby[name] = new([], []))).Counts;
        if ((counts[address] = counts.GetValueOrDefault(address) + sign) == 0)
            counts.Remove(address);
        editedStandby.Add(name);
    }

    internal void CountLocation(string address, string peer, int sign) =>
        edited = edited with { Locations = edited.Locations.AddCount(new(address, peer), sign, batch) };

    /// <summary>Ends a batch of edits. Returns the parts that the members must compare.</summary>
    internal FeedParts Publish()
    {
        foreach (var name in editedStandby)
            ListStandby(name, standby[name]);
        editedStandby.Clear();
        var parts = Differs(edited.Names, Rows.Names) || Differs(edited.Locations, Rows.Locations) ? Changed | FeedParts.Rows : Changed;
        (Rows, batch, Changed) = (edited, new(), FeedParts.None);
        NameBuckets.Follow(Rows.Names);
        LocationBuckets.Follow(Rows.Locations);
        return parts;

        static bool Differs(BTreeMap<EndpointRow, int> now, BTreeMap<EndpointRow, int> before) =>
            now.ChangesSince(before).Any(row => row.Before == 0 || row.After == 0);
    }

    private void CountRow(string name, string address, int sign) =>
        edited = edited with { Names = edited.Names.AddCount(new(name, address), sign, batch) };

    private void ListStandby(string name, Standby entry)
    {
        foreach (var address in entry.Listed)
            CountRow(name, address, -1);
        entry.Listed.Clear();
        if (!edited.Names.From(new(name, "")).TakeWhile(row => row.Key.Key == name).Any(row => row.Key.Value.Length > 0))
            entry.Listed.AddRange(entry.Counts.Keys);
        foreach (var address in entry.Listed)
            CountRow(name, address, 1);
        if (entry.Counts.Count == 0)
            standby.Remove(name);
    }

    /// <summary>The standby addresses of one name.</summary>
    /// <param name="Counts">The number of sources of each.</param>
    /// <param name="Listed">The addresses that are counted in the rows: all or none.</param>
    private sealed record Standby(Dictionary<string, int> Counts, List<string> Listed);
}
