using System.Collections.Immutable;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>This voter's number, and the limits of its timeouts and its log.</summary>
internal sealed record RaftNodeOptions
{
    /// <summary>Its number, which belongs to its journal: an empty journal needs a number that was never used.</summary>
    internal required PeerId Self { get; init; }

    /// <summary>
    /// All voters at the start of the log, including this node. Empty for a node that joins: it learns them from the leader.
    /// </summary>
    internal required ImmutableArray<PeerId> Voters { get; init; }

    /// <summary>Makes this node the only member, over whatever the journal holds: for a cluster whose majority is gone for good.</summary>
    internal bool ForceNewCluster { get; init; }

    internal RaftOptions Raft { get; init; } = new() { ElectionTicks = 3 };

    /// <summary>
    /// An election timeout has three to five ticks, so one of two followers starts an election about a second after the last heartbeat.
    /// Followers tick at different moments, so shorter ticks would not spread them further, and ticks with their heartbeats are most of
    /// what an idle manager computes.
    /// </summary>
    internal TimeSpan Tick
    {
        get;
        init => field = value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = TimeSpan.FromMilliseconds(320);

    /// <summary>A snapshot is taken after this many entries, whatever <see cref="IStateMachine.SnapshotInterval"/> says…</summary>
    internal ulong? SnapshotEntries
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    /// <summary>…or after this many bytes of entries, whichever comes first. Entries stay in memory until then.</summary>
    internal long SnapshotBytes
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = 64 << 20;

    /// <summary>A snapshot is taken after this many bytes of entries, however large the last one was.</summary>
    internal long MaxLogBytes { get; init; } = 512 << 20;

    /// <summary>Entries that one turn of the loop applies, unless its time is up before.</summary>
    internal int EntriesPerTurn
    {
        get;
        init => field = value > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    } = 1024;

    /// <summary>
    /// Entries kept before a snapshot, so that a follower that lags a little needs no snapshot. A single voter keeps none.
    /// </summary>
    internal ulong KeepEntries { get; init; } = 5000;

    /// <summary>The bytes that those entries may have, however large the snapshot is.</summary>
    internal long KeepBytes { get; init; } = 32 << 20;

    /// <summary>
    /// Entries kept after a snapshot that is being sent to a follower, so that it needs no second one. If there are more, or
    /// more bytes than <see cref="MaxLogBytes"/>, it does.
    /// </summary>
    internal ulong KeepForTransfer { get; init; } = 200_000;
}
