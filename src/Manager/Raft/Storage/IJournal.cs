using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Stores a voter's log, hard state and snapshots. Writes take effect in the order of the calls.</summary>
internal interface IJournal : IAsyncDisposable
{
    /// <summary>Verifies what is stored and returns it.</summary>
    /// <exception cref="JournalException">The journal is damaged or belongs to another manager; the message says what to do.</exception>
    Task<JournalContents> OpenAsync(CancellationToken stop);

    /// <summary>
    /// Stores the hard state and the entries, the first entry replacing everything stored at and after its index. Completes when the write
    /// is durable. Writes that arrive during a transaction share the next one. The caller may continue on the journal's own thread, and
    /// must not block it.
    /// </summary>
    Task WriteAsync(JournalWrite write);

    /// <summary>
    /// Stores a snapshot and then deletes what it replaces: older snapshots, and entries through <paramref name="compactThrough"/>.
    /// </summary>
    Task SaveSnapshotAsync(SnapshotMeta meta, ReadOnlyMemory<byte> state, ulong compactThrough);

    /// <summary>
    /// Replaces log and snapshot by a snapshot received from the leader, with the hard state that goes with it, in one transaction.
    /// </summary>
    Task InstallSnapshotAsync(SnapshotMeta meta, ReadOnlyMemory<byte> state, HardState hardState);

    /// <summary>Reads the newest snapshot's bytes.</summary>
    Task<(SnapshotMeta Meta, ReadOnlyMemory<byte> State)?> ReadSnapshotAsync(CancellationToken stop);

    /// <summary>
    /// Opens the newest snapshot for reading in chunks; null if the journal lacks one. It stays readable while newer ones are stored, until
    /// it is disposed.
    /// </summary>
    async Task<ISnapshotReader?> OpenSnapshotAsync(CancellationToken stop) =>
        await ReadSnapshotAsync(stop) is var (meta, state) ? new BufferedSnapshotReader(meta, state) : null;

    /// <summary>
    /// Begins a snapshot that is written in chunks. It has no effect before <c>SaveAsync</c> or <c>InstallAsync</c> completes.
    /// </summary>
    ISnapshotWriter BeginSnapshot(SnapshotMeta meta) => new BufferedSnapshotWriter(this, meta);

    /// <summary>From now on, a write fails instead of waiting for the server or for disk space.</summary>
    void GiveUp()
    {
        // A journal in memory waits for neither.
    }
}

/// <summary>A journal that encrypts what it stores with keys of its own.</summary>
internal interface ISealedJournal : IJournal
{
    /// <summary>
    /// Creates a new key, which encrypts from now on. An older key is deleted when compaction has passed the last entry that needs it.
    /// </summary>
    Task RotateKeyAsync();

    /// <summary>
    /// Stores the keys encrypted with an unlock key of 32 bytes, so that the journal opens only with it. Null: stores them as they are.
    /// </summary>
    Task ProtectKeysAsync(byte[]? unlockKey);
}

/// <summary>One write: the hard state if it changed, and new entries if there are any.</summary>
internal sealed record JournalWrite(HardState? HardState, IReadOnlyList<Entry> Entries);

/// <summary>The contents of a journal when it was opened: entries follow the snapshot without a gap, or overlap it.</summary>
internal sealed record JournalContents(HardState HardState, SnapshotMeta Snapshot, IReadOnlyList<Entry> Entries);
