namespace Orchestrator.Manager.Raft.Core;

/// <summary>A voter's present role.</summary>
internal enum Role
{
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

/// <summary>
/// The work that the core hands to the node, as in etcd's Ready. Order: hand the write to the journal; send <see cref="Messages"/> without
/// waiting for it (thesis, section 10.2.1: the leader writes while its followers do); restore the snapshot; apply <see cref="Committed"/>.
/// </summary>
internal sealed record Ready
{
    /// <summary>Names the write for <see cref="RaftCore.Persisted"/>; zero when there is nothing to write.</summary>
    internal required ulong Ticket { get; init; }

    internal HardState? HardState { get; init; }

    /// <summary>To be stored; the first replaces everything stored at and after its index.</summary>
    internal IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>Chunks of a leader's snapshot to be stored, in order. One at offset zero starts a new snapshot.</summary>
    internal IReadOnlyList<StagedChunk> Staged { get; init; } = [];

    /// <summary>A leader's snapshot, staged completely, that replaces log and state, before anything else of this Ready is done.</summary>
    internal SnapshotMeta? Install { get; init; }

    internal IReadOnlyList<Message> Messages { get; init; } = [];

    /// <summary>Promises: to be sent when this write, and every earlier one, is durable (figure 2, "before responding to RPCs").</summary>
    internal IReadOnlyList<Message> AfterPersist { get; init; } = [];

    internal IReadOnlyList<Entry> Committed { get; init; } = [];

    internal IReadOnlyList<ReadPoint> Reads { get; init; } = [];
}

/// <summary>A snapshot chunk from the leader, which the Raft core passes on to be stored.</summary>
/// <param name="Reply">
/// To be sent when the chunk is stored, so that the leader does not send faster than the disk writes; null with the last chunk.
/// </param>
internal readonly record struct StagedChunk(Message Chunk, Message? Reply);

/// <summary>The result of <see cref="RaftCore.AskRead"/>.</summary>
/// <param name="Through">Covers all reads up to this number.</param>
/// <param name="Index">The index that has to be applied first; null if the leader was lost before it answered.</param>
internal readonly record struct ReadPoint(ulong Through, ulong? Index);
