using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>The consistency of a copy.</summary>
public enum CopyKind
{
    /// <summary>
    /// Read while the writers run, so it may be a mix of instants. For a received copy that holds a snapshot it is made as a
    /// <see cref="Snapshot"/>, so that the received copy keeps one, unless the volume's freezes have proved too long.
    /// </summary>
    PreCopy,

    /// <summary>One instant, as after a power cut.</summary>
    Snapshot,

    /// <summary>Read after the writers have ended, and compared with the received copy's tree.</summary>
    Final,
}

/// <summary>Identifies the complete copy that a received copy holds.</summary>
/// <param name="SnapshotTime">By the sender's clock. The copy has every write that ended before.</param>
public sealed record CopyMark(string VolumeId, ulong Epoch, ulong Sequence, CopyKind Kind, DateTimeOffset SnapshotTime);

/// <summary>Asks for one copy.</summary>
/// <param name="BytesPerSecond">The limit for the stream; 0 means none.</param>
public sealed record CopyRequest(string VolumeId, ulong Epoch, ulong Sequence, CopyKind Kind, long BytesPerSecond = 0)
{
    /// <summary>A final copy is to follow, so a received copy that has not been read lately is first checked for damage.</summary>
    public bool IsBeforeMove { get; init; } = Kind == CopyKind.PreCopy;

    /// <summary>Null: the sender's own freeze.</summary>
    public SharedFreeze? Freeze { get; init; }

    /// <summary>Awaited after the passes before a freeze. The rounds then read the writes of that wait, so the freeze need not.</summary>
    public Func<CancellationToken, Task>? AfterPasses { get; init; }

    /// <summary>Awaited before the end of the last pass, with which the received copy commits.</summary>
    public Func<CancellationToken, Task>? BeforeCommit { get; init; }

    /// <summary>For a snapshot from a disk that takes no writes: the caller keeps the writers frozen, and nothing is stored here.</summary>
    public bool IsLast { get; init; }

    /// <summary>For a final or a last copy: its instant, a time at which the writers had stopped. Null: the present.</summary>
    public DateTimeOffset? StoppedAt { get; init; }
}

/// <summary>A copy that the received copy has durably.</summary>
/// <param name="SentBytes">The bytes that were written to the stream.</param>
/// <param name="TotalBytes">The volume's size, as by <see cref="VolumeSender.MeasureSize"/>.</param>
/// <param name="Frozen">The time for which the writers were frozen.</param>
public sealed record CopyResult(CopyMark Mark, long SentBytes, long TotalBytes, TimeSpan Frozen)
{
    /// <summary>The received copy's disk did not hold what had been written to it. This copy has replaced the damaged parts.</summary>
    public bool IsRepaired { get; init; }

    /// <summary>The sender's manifest of the copy, which lasts until the received copy's next one.</summary>
    internal (ManifestFolder Folder, UInt128 Digest)? Manifest { get; init; }
}

/// <summary>The part of the volume that has been sent or found unchanged.</summary>
public readonly record struct CopyProgress(long CopiedBytes, long TotalBytes);
