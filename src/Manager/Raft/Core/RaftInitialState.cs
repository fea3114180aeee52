namespace Orchestrator.Manager.Raft.Core;

/// <summary>The initial state of a voter: its number, and the contents of its journal.</summary>
internal sealed record RaftInitialState
{
    internal required PeerId Self { get; init; }

    /// <summary>The voters at the start of a log without a snapshot. Empty for a node that joins: it learns them from the leader.</summary>
    internal required IEnumerable<PeerId> Voters { get; init; }

    internal HardState HardState { get; init; }

    internal SnapshotMeta Snapshot { get; init; } = SnapshotMeta.None;

    internal IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>
    /// Far from the numbers of reads before a restart of this node, so that a late reply to one is not taken for one to a new read.
    /// </summary>
    internal ulong FirstRead { get; init; }
}
