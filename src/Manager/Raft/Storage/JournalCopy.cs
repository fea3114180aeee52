using Orchestrator.Manager.Raft.Storage.Sqlite;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Copies a stopped manager's journal from one store to another. The rows are copied as they are, encrypted, so neither keys nor an unlock
/// key are needed. The head is written last, and the copy is not valid without it. It can replace only an older copy of the same journal.
/// </summary>
/// <param name="from">The source. Its directory and persistence id are those of <paramref name="to"/>.</param>
public sealed class JournalCopy(JournalOptions from, JournalOptions to)
{
    private const int StepBytes = 2 << 20;
    private static readonly byte[] Unfinished = [.. "a copy that was not finished"u8];

    private ulong steps;

    /// <summary>Copies the journal and compares both sides. Returns what was copied.</summary>
    /// <exception cref="JournalException">The copy failed or is not complete; the message says why. The source is unchanged.</exception>
    public (int Entries, int Chunks) Run()
    {
        if (from.Server == to.Server)
            throw new JournalException("source and target are the same journal");
        if (from.Server is null && !File.Exists(Path.Combine(from.Directory, SqliteStore.FileName)))
            throw new JournalException($"there is no journal {Path.Combine(from.Directory, SqliteStore.FileName)}");
        using var source = Journals.Store(from);
        var rows = source.Open();
        var head = rows.Head is { Payload: not null } sealedHead && !IsUnfinished(sealedHead)
            ? sealedHead
            : throw new JournalException(rows.Head is null
                ? $"{source.Name} holds no journal of {from.PersistenceId}"
                : $"{source.Name} holds an unfinished copy, or a journal of a version without encryption: start its manager once, then copy it");
        Demand(source.Name, head);
        Replace(head, source.Name);
        int chunks;
        using (var target = Journals.Store(to))
        {
            target.Open();
            chunks = Copy(source, target, rows, head);
        }

        using var written = Journals.Store(to);
        Compare(source, rows, written);
        return (rows.Entries.Count, chunks);
    }

    private static bool IsUnfinished(HeadRow row) => row.Payload.AsSpan().SequenceEqual(Unfinished);

    private void Demand(string name, HeadRow head)
    {
        using var highWaterMark = new HighWaterMark(from.Directory, from.PersistenceId);
        if (highWaterMark.Read() is var acknowledged && head.Head.Writes < acknowledged)
            throw new JournalException($"{name} is an outdated copy: it has {head.Head.Writes} transactions, but this manager has written {acknowledged}. Copy the journal that it used last");
    }

    private void Replace(HeadRow head, string source)
    {
        StoredRows before;
        using (var old = Journals.Store(to))
        {
            before = old.Open();
            if (before.Head is { } there && !IsUnfinished(there) && there.Head.Writes > head.Head.Writes)
                throw new JournalException($"{old.Name} holds a newer journal of this manager: it has {there.Head.Writes} transactions, but {source} has only {head.Head.Writes}");
        }

        if (before is { Head: null, Snapshot: null, Entries.Count: 0, Series.Count: 0 })
            return;
        using var replaced = Journals.Store(to);
        replaced.Erase();
    }

    private int Copy(IJournalStore source, IJournalStore target, StoredRows rows, HeadRow head)
    {
        var copied = 0;
        List<ChunkRow> chunks = [];
        foreach (var (series, first, end) in rows.Series)
        {
            for (var number = first; number < end; number++)
            {
                if (source.ReadChunk(series, number) is not { } bytes)
                    continue; // its snapshot is being deleted
                chunks.Add(new(series, number, bytes));
                copied++;
                if (chunks.Sum(p => (long)p.Payload.Length) < StepBytes)
                    continue;
                target.Commit(new() { Head = Step(), Chunks = chunks });
                chunks = [];
            }
        }

        var (from, size) = (0, 0L);
        for (var i = 0; i < rows.Entries.Count; i++)
        {
            size += rows.Entries[i].Payload.Length;
            if (size < StepBytes)
                continue;
            target.Commit(new() { Head = Step(), Entries = [.. rows.Entries.Skip(from).Take(i + 1 - from)] });
            (from, size) = (i + 1, 0);
        }

        target.Commit(new() { Head = head, Chunks = chunks, Entries = [.. rows.Entries.Skip(from)], Snapshot = rows.Snapshot });
        return copied;
    }

    private HeadRow Step() => new(JournalHead.New with { Writes = ++steps }, Unfinished);

    private static void Compare(IJournalStore source, StoredRows rows, IJournalStore target)
    {
        var copy = target.Open();
        var same = copy.Head!.Head == rows.Head!.Head && copy.Head.Payload.AsSpan().SequenceEqual(rows.Head.Payload)
            && (copy.Snapshot, rows.Snapshot) switch
            {
                (null, null) => true,
                ({ } a, { } b) => a with { Payload = b.Payload } == b && a.Payload.AsSpan().SequenceEqual(b.Payload),
                _ => false,
            }
            && copy.Entries.Count == rows.Entries.Count
            && copy.Entries.Zip(rows.Entries).All(
                e => e.First with { Payload = e.Second.Payload } == e.Second && e.First.Payload.AsSpan().SequenceEqual(e.Second.Payload))
            && rows.Series.All(
                s => Enumerable.Range(s.From, s.To - s.From)
                    .All(n => source.ReadChunk(s.Series, n).AsSpan().SequenceEqual(target.ReadChunk(s.Series, n))));
        if (!same)
            throw new JournalException($"the copy in {target.Name} differs from {source.Name}: the source is unchanged, so copy it again");
    }
}
