using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>
/// A network's names or its locations in the buckets of a <see cref="TableDigest"/>. The buckets are made when a node first names their
/// number, and follow the rows from then on: after a change of leader, all nodes of the network ask.
/// </summary>
internal sealed class RowBuckets
{
    private readonly List<Bucket[]> divisions = [];
    private BTreeMap<EndpointRow, int> rows = BTreeMap<EndpointRow, int>.Empty;

    internal void Follow(BTreeMap<EndpointRow, int> next)
    {
        (var before, rows) = (rows, next);
        foreach (var buckets in divisions)
            Update(buckets, before);
    }

    /// <returns>
    /// A flag for each bucket that the node may keep, and the rows of the others, with those of one key in order. Checksums that no node
    /// would send keep nothing.
    /// </returns>
    internal (byte[] Kept, IEnumerable<EndpointRow> Missing) Compare(byte[] checksums)
    {
        var count = TableDigest.CountBuckets(checksums);
        if (rows.Count == 0 || count == 0)
            return ([], rows.Keys);
        if (divisions.Find(division => division.Length == count) is not { } buckets)
        {
            divisions.Add(buckets = [.. Enumerable.Range(0, count).Select(_ => new Bucket())]);
            Update(buckets, BTreeMap<EndpointRow, int>.Empty);
        }

        var (kept, missing) = (new byte[count], new List<EndpointRow>());
        for (var at = 0; at < count; at++)
        {
            if (buckets[at].Checksum == TableDigest.Checksum(checksums, at))
            {
                kept[at] = 1;
                continue;
            }

            foreach (var key in buckets[at].Keys)
                missing.AddRange(rows.From(new(key, "")).TakeWhile(row => row.Key.Key == key).Select(row => row.Key));
        }

        return (kept, missing);
    }

    private void Update(Bucket[] buckets, BTreeMap<EndpointRow, int> before)
    {
        foreach (var ((key, value), _, sources) in rows.ChangesSince(before).Where(row => row.Before == 0 || row.After == 0))
        {
            var hash = TableDigest.Hash(key);
            var bucket = buckets[TableDigest.Bucket(hash, buckets.Length)];
            if (value.Length > 0)
                bucket.Add(TableDigest.Hash(value, hash), isAdded: sources != 0);
            var hasKey = sources != 0 || NetworkRows.HasKey(rows, key);
            if (hasKey ? bucket.Keys.Add(key) : bucket.Keys.Remove(key))
                bucket.Add(hash, isAdded: hasKey);
        }
    }

    private sealed class Bucket
    {
        internal ulong Checksum { get; private set; }

        internal HashSet<string> Keys { get; } = new(StringComparer.Ordinal);

        internal void Add(ulong hash, bool isAdded) => Checksum = isAdded ? Checksum + hash : Checksum - hash;
    }
}
