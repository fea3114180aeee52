using System.Collections.Immutable;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>The kinds of messages between voters. The numbers are part of the wire format.</summary>
public enum MessageKind : byte
{
    /// <summary>Asks whether the receiver would vote for the sender, without starting a new term (thesis, section 9.6).</summary>
    PreVote = 1,
    PreVoteReply = 2,
    Vote = 3,
    VoteReply = 4,

    /// <summary>AppendEntries: entries after (LogIndex, LogTerm), and the leader's commit index.</summary>
    Append = 5,

    /// <summary>
    /// Accepted: LogIndex is the last index known to match. Rejected: LogIndex is the refused one, Hint where to try next.
    /// </summary>
    AppendReply = 6,

    /// <summary>(LogIndex, LogTerm) is the last entry that the follower has acknowledged.</summary>
    Heartbeat = 7,

    /// <summary>(LogIndex, LogTerm) is the follower's last entry. Rejected: it lacks the heartbeat's entry, whose index is Hint.</summary>
    HeartbeatReply = 8,

    /// <summary>
    /// A chunk of a snapshot (InstallSnapshot; paper, figure 13). The core names the snapshot and the offset. The node adds the bytes, the
    /// total length and, with the last chunk, the digest of the whole snapshot.
    /// </summary>
    Snapshot = 9,

    /// <summary>"Campaign at once": the sender hands its leadership over (thesis, section 3.10).</summary>
    TimeoutNow = 10,

    /// <summary>A follower asks its leader for a read point (thesis, section 6.4): Context names its newest read.</summary>
    ReadIndex = 11,

    /// <summary>The reads through Context may be answered when LogIndex has been applied.</summary>
    ReadIndexReply = 12,

    /// <summary>
    /// Offset is how many bytes of the snapshot (LogIndex, LogTerm) the follower has, of Length. Rejected: the snapshot did not match its
    /// digest.
    /// </summary>
    SnapshotReply = 13,
}

/// <summary>One message between voters; which fields count depends on <see cref="Kind"/>.</summary>
public sealed record Message
{
    public required MessageKind Kind { get; init; }
    internal PeerId From { get; init; }
    internal PeerId To { get; init; }
    internal ulong Term { get; init; }
    internal ulong LogIndex { get; init; }
    internal ulong LogTerm { get; init; }

    /// <summary>In a reply: the follower's commit index if that entry is of this term, else zero.</summary>
    internal ulong Commit { get; init; }
    internal bool Reject { get; init; }

    /// <summary>
    /// A rejected append's proposal where the logs may still agree, with the follower's term there (thesis, section 3.3's accelerated
    /// back-up).
    /// </summary>
    internal ulong Hint { get; init; }
    internal ulong HintTerm { get; init; }

    /// <summary>The leader asked for this campaign, so voters answer it although they still hear from that leader.</summary>
    internal bool Transfer { get; init; }

    /// <summary>The append only carries the commit index, so the leader needs a reply only if it is rejected.</summary>
    internal bool Notice { get; init; }

    /// <summary>
    /// In a heartbeat and its reply: the round that confirms reads, or zero. In messages about reads: the newest of the follower's reads
    /// that is covered.
    /// </summary>
    internal ulong Context { get; init; }

    /// <summary>In a heartbeat: the members that do not answer the leader, so that every manager can report them.</summary>
    internal ImmutableArray<PeerId> Silent { get; init; } = [];
    internal IReadOnlyList<Entry> Entries { get; init; } = [];
    internal SnapshotMeta? Snapshot { get; init; }

    /// <summary>The position in the snapshot, in bytes.</summary>
    internal long Offset { get; init; }
    internal long Length { get; init; }
    internal ReadOnlyMemory<byte> SnapshotData { get; init; }

    /// <summary>SHA-256 of the whole snapshot. Only the last chunk has it.</summary>
    internal ReadOnlyMemory<byte> Digest { get; init; }
}
