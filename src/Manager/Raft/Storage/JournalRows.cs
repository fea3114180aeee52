namespace Orchestrator.Manager.Raft.Storage;

/// <summary>A log entry as a store keeps it: encrypted.</summary>
internal readonly record struct EntryRow(ulong Index, ulong Term, string Manifest, byte[] Payload);

/// <summary>A snapshot's row. Its payload names its chunks; journals of format 1 have the state itself there.</summary>
internal sealed record SnapshotRow(ulong Index, ulong Term, string Voters, string Manifest, byte[] Payload);

/// <summary>One numbered chunk of a snapshot, as a journal store keeps it.</summary>
/// <param name="Series">Identifies the snapshot. It is a random number, because two snapshots with the same index may be written at
/// once.</param>
internal readonly record struct ChunkRow(long Series, int Number, byte[] Payload);

/// <summary>The head of a journal, as a journal store keeps it.</summary>
/// <param name="Payload">The encrypted head; null in a journal of format 1, which has only the hard state.</param>
internal sealed record HeadRow(JournalHead Head, byte[]? Payload);

/// <summary>A run of consecutive chunks of one snapshot, which a journal store holds or is to delete.</summary>
/// <param name="From">The first chunk.</param>
/// <param name="To">One after the last chunk.</param>
internal readonly record struct ChunkRange(long Series, int From, int To);

/// <summary>One transaction of a store. It deletes rows first, then adds new ones, then writes the head.</summary>
internal sealed record JournalRows
{
    internal required HeadRow Head { get; init; }

    /// <summary>Deletes all entries from this index on; null: deletes nothing.</summary>
    internal ulong? CutFrom { get; init; }

    /// <summary>Deletes all entries before this index; zero: none.</summary>
    internal ulong ForgetBelow { get; init; }

    internal IReadOnlyList<ChunkRange> Dropped { get; init; } = [];

    internal IReadOnlyList<EntryRow> Entries { get; init; } = [];

    internal IReadOnlyList<ChunkRow> Chunks { get; init; } = [];

    /// <summary>Replaces the stored snapshot.</summary>
    internal SnapshotRow? Snapshot { get; init; }
}

/// <summary>Everything that a store holds of one journal when it is opened, except the bytes of chunks.</summary>
/// <param name="Head">Null if nothing was ever written.</param>
/// <param name="Series">All stored chunks, including those of unfinished or replaced snapshots.</param>
/// <param name="TornTail">Describes an unfinished write that was found and dropped; null if there was none.</param>
internal sealed record StoredRows(
    HeadRow? Head, SnapshotRow? Snapshot, IReadOnlyList<EntryRow> Entries, IReadOnlyList<ChunkRange> Series, string? TornTail = null);

/// <summary>Stores rows in a file or on a server. Used by one thread.</summary>
internal interface IJournalStore : IDisposable
{
    /// <summary>For messages: the file, or the server without its password.</summary>
    string Name { get; }

    /// <summary>Creates what is missing, locks the journal against other daemons, and reads it.</summary>
    /// <exception cref="JournalException">The journal is in use, of another manager, of another version, or damaged; the message says what
    /// to do.</exception>
    StoredRows Open();

    /// <summary>Returns when the rows are durable, together or not at all.</summary>
    /// <exception cref="JournalException">The write failed, and nothing more may be written.</exception>
    void Commit(JournalRows rows);

    /// <summary>The chunk's bytes, or null when it is not there.</summary>
    byte[]? ReadChunk(long series, int number);

    /// <summary>Deletes a journal that is not open here. The store cannot be used for anything else then.</summary>
    void Erase();

    /// <summary>Ends a wait for the server or for disk space; called from another thread, before the store is disposed.</summary>
    void GiveUp();
}
