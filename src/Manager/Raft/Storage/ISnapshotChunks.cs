using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>A stored snapshot, read in chunks.</summary>
internal interface ISnapshotReader : IAsyncDisposable
{
    SnapshotMeta Meta { get; }

    /// <summary>Bytes of the state.</summary>
    long Length { get; }

    /// <summary>
    /// Returns some of the state's bytes from an offset on, and none at or after its end. Each read of a snapshot returns the same chunks.
    /// </summary>
    /// <exception cref="JournalException">The stored data is damaged.</exception>
    Task<ReadOnlyMemory<byte>> ReadAsync(long offset, CancellationToken stop);
}

/// <summary>A snapshot that is being written. It is dropped if it is disposed before it is complete, and after a crash.</summary>
internal interface ISnapshotWriter : IAsyncDisposable
{
    SnapshotMeta Meta { get; }

    /// <summary>Bytes appended so far.</summary>
    long Length { get; }

    /// <summary>Takes the next bytes, of any length; completes when more can be taken. The memory may be used again then.</summary>
    Task AppendAsync(ReadOnlyMemory<byte> bytes);

    /// <summary>As <see cref="IJournal.SaveSnapshotAsync"/>, with what was appended.</summary>
    Task SaveAsync(ulong compactThrough);

    /// <summary>As <see cref="IJournal.InstallSnapshotAsync"/>, with what was appended.</summary>
    Task InstallAsync(HardState hardState);
}
