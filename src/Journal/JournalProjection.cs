using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Journal;

/// <summary>
/// Projection of the event log: computes a journal's contents from its events. Akka's journals only append events at the end and delete
/// them at the beginning, but a transaction of Raft can also replace entries. So each transaction is one event, which is applied here to
/// those before it. Also finds the oldest event that is still needed.
/// </summary>
internal sealed class JournalProjection
{
    private readonly List<byte> parts = [];
    private readonly List<(ulong Index, long Event)> entries = [];
    private readonly SortedDictionary<(long Series, int Number), long> chunks = [];
    private List<EntryRow>? rows = [];
    private SnapshotRow? snapshot;
    private long snapshotAt;
    private string? torn;
    private long begun;

    /// <summary>The last event's number; zero if there is none.</summary>
    internal long Last { get; private set; }

    internal HeadRow? Head { get; private set; }

    /// <summary>The first event that is still needed. Older ones can be deleted.</summary>
    internal long Needed =>
        new[] { entries is [var first, ..] ? first.Event : Last, chunks.Count > 0 ? chunks.Values.Min() : Last,
            snapshot is null ? Last : snapshotAt }.Min();

    /// <exception cref="FormatException">The event does not follow the last one, or is not valid.</exception>
    internal void Add(long number, byte[] payload)
    {
        if (Last > 0 && number != Last + 1)
            throw new FormatException($"events {Last + 1} to {number - 1} are missing in the middle");
        Last = number;
        if (parts.Count == 0)
            begun = number;
        switch (payload is [var kind, ..] ? (EventKind)kind : default)
        {
            case EventKind.Claim:
                torn = parts.Count > 0 ? $"a write of {parts.Count >> 10} KiB or more was not finished" : null;
                parts.Clear();
                break;
            case EventKind.Part:
                parts.AddRange(payload.AsSpan(1));
                break;
            case EventKind.Transaction:
                ReadOnlyMemory<byte> transaction = parts.Count == 0 ? payload.AsMemory(1) : (byte[])[.. parts, .. payload.AsSpan(1)];
                parts.Clear();
                Add(RowsFormat.Read(transaction));
                break;
            default:
                throw new FormatException($"event {number} is of a kind that this version does not know");
        }
    }

    /// <summary>The first event of the transaction that holds a chunk; null if the chunk was never written.</summary>
    internal long? Find(long series, int number) => chunks.TryGetValue((series, number), out var at) ? at : null;

    /// <summary>Returns the rows for the manager. Can be called only once, because the bytes of entries are not kept.</summary>
    internal StoredRows TakeRows(bool headAlone)
    {
        var all = rows ?? throw new InvalidOperationException("they were taken before");
        rows = null;
        return headAlone ? new(Head, null, [], []) : new(Head, snapshot, all, [.. Series()], torn);
    }

    private IEnumerable<ChunkRange> Series() =>
        chunks.Keys.GroupBy(p => p.Series).Select(p => new ChunkRange(p.Key, p.Min(n => n.Number), p.Max(n => n.Number) + 1));

    private void Add(JournalRows change)
    {
        Head = change.Head;
        if (change.CutFrom is { } cut)
            Remove(entries.FindIndex(e => e.Index >= cut), entries.Count);
        if (change.ForgetBelow > 0)
            Remove(0, entries.FindIndex(e => e.Index >= change.ForgetBelow) is var kept and >= 0 ? kept : entries.Count);
        foreach (var (series, from, to) in change.Dropped)
        {
            for (var number = from; number < to; number++)
                chunks.Remove((series, number));
        }

        foreach (var entry in change.Entries)
            entries.Add((entry.Index, begun));
        rows?.AddRange(change.Entries);
        foreach (var chunk in change.Chunks)
            chunks[(chunk.Series, chunk.Number)] = begun;
        if (change.Snapshot is not null)
            (snapshot, snapshotAt) = (change.Snapshot, begun);
    }

    private void Remove(int from, int to)
    {
        if (from < 0)
            return;
        entries.RemoveRange(from, to - from);
        rows?.RemoveRange(from, to - from);
    }
}
