using Orchestrator.Shared.Metrics;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Raft's status: the values of the voter's loop that any thread can read and watch.</summary>
internal sealed class RaftStatus
{
    private volatile LogProgress log = new(0, 0, 0, 0);
    private int regressions;

    internal LatestValue<LeadershipStatus> Leadership { get; } = new(LeadershipStatus.Unknown);

    internal LatestValue<MembershipView> Members { get; } = new(MembershipView.None);

    /// <summary>The time until votes and entries are durable in this voter's journal.</summary>
    internal Histogram Appends { get; } = new(Histogram.DiskBuckets);

    /// <summary>The time until entries that were proposed here are applied.</summary>
    internal Histogram Proposals { get; } = new();

    /// <summary>See <see cref="Core.RaftCore.Regressions"/>.</summary>
    internal int Regressions { get => Volatile.Read(ref regressions); set => Volatile.Write(ref regressions, value); }

    /// <summary>The last, committed and applied indexes. They are replaced together.</summary>
    internal LogProgress Log { get => log; set => log = value; }
}

/// <summary>The positions that a manager has reached in its Raft log, published as one value.</summary>
/// <param name="Last">The index of the log's last entry.</param>
/// <param name="Committed">The last entry that is known to be durable on a majority.</param>
/// <param name="Applied">The last entry that the state contains.</param>
/// <param name="Bytes">The size of the entries that the log holds.</param>
internal sealed record LogProgress(ulong Last, ulong Committed, ulong Applied, long Bytes);
