namespace Orchestrator.Manager.Raft.Core;

/// <summary>The mode in which the leader sends to one follower (etcd's probe, replicate and snapshot).</summary>
internal enum ProgressState
{
    /// <summary>One append at a time until it is known where the logs agree.</summary>
    Probe,

    /// <summary>Many appends at once, without waiting for each reply.</summary>
    Replicate,

    /// <summary>A snapshot is on its way; appends wait for it.</summary>
    Snapshot,
}

/// <summary>The replication progress of one follower, as the leader knows it (figure 2, nextIndex and matchIndex).</summary>
internal sealed class Progress
{
    private readonly Queue<(ulong Last, long Bytes)> inflight = new();
    private readonly RaftOptions options;
    private long inflightBytes;
    private bool probeSent;
    private (ulong Target, long Began) round;

    /// <param name="now">In the leader's ticks.</param>
    internal Progress(ulong next, RaftOptions options, long now)
    {
        Next = next;
        this.options = options;
        round = (next - 1, now);
        LastHeard = now;
    }

    internal ulong Match { get; private set; }

    /// <summary>The highest <see cref="Match"/> of this term. It is above the present one while the follower lacks what it had.</summary>
    internal ulong Acknowledged { get; private set; }

    internal ulong Next { get; private set; }

    internal ProgressState State { get; private set; }

    /// <summary>Set only while <see cref="State"/> is <see cref="ProgressState.Snapshot"/>.</summary>
    internal SnapshotProgress? Sending { get; private set; }

    /// <summary>Whether it has answered since the last check of the quorum.</summary>
    internal bool RecentlyActive { get; set; }

    /// <summary>The time of its last reply, in the leader's ticks.</summary>
    internal long LastHeard { get; private set; }

    /// <summary>As a voter it would not delay the others (thesis, section 4.2.1).</summary>
    internal bool CaughtUp { get; private set; }

    internal bool MaySend => State switch
    {
        ProgressState.Probe => !probeSent,
        ProgressState.Replicate => inflight.Count < options.MaxInflight && inflightBytes < options.MaxInflightBytes,
        _ => false,
    };

    /// <summary>
    /// Records that an append up to <paramref name="last"/> was sent. One without entries is a probe, or only carries the commit index.
    /// </summary>
    internal void Sent(ulong last, IReadOnlyList<Entry> entries)
    {
        if (State == ProgressState.Probe)
        {
            probeSent = true;
        }
        else if (entries.Count > 0)
        {
            Next = last + 1;
            var bytes = 0L;
            foreach (var entry in entries)
                bytes += entry.Data.Length;
            inflight.Enqueue((last, bytes));
            inflightBytes += bytes;
        }
    }

    /// <summary>The follower's log matches through the index. Returns false if that was known.</summary>
    internal bool Accepted(ulong index)
    {
        while (inflight.TryPeek(out var oldest) && oldest.Last <= index)
            FreeFirstInflight();
        var moved = index > Match;
        if (moved)
            Match = index;
        Acknowledged = Math.Max(Acknowledged, index);
        Next = Math.Max(Next, index + 1);
        if (State == ProgressState.Probe || (State == ProgressState.Snapshot && Match >= Sending!.Index))
            Replicate();
        return moved;
    }

    /// <summary>The follower rejected the append after <paramref name="refused"/>. Returns false if that append is outdated.</summary>
    internal bool Refused(ulong refused, ulong tryAfter)
    {
        if (Match < Acknowledged && refused <= Match && State != ProgressState.Snapshot)
        {
            Restart(Math.Min(refused, tryAfter + 1)); // it may have gone back a second time
            return true;
        }

        if (State == ProgressState.Replicate)
        {
            if (refused <= Match)
                return false; // a later append has been accepted since
            Probe(Match + 1);
            return true;
        }

        if (State == ProgressState.Snapshot || Next - 1 != refused)
            return false;
        Probe(Math.Max(Math.Min(refused, tryAfter + 1), Match + 1));
        return true;
    }

    /// <summary>The follower has lost entries that it acknowledged, so none of its entries counts until it confirms them again.</summary>
    internal void Restart(ulong next)
    {
        (Match, CaughtUp) = (0, false);
        Probe(Math.Max(next, 1));
    }

    internal void Probe() => Probe(Match + 1);

    internal void BeginSnapshot(ulong index, long now)
    {
        State = ProgressState.Snapshot;
        Sending = new(index, now);
        ClearInflight();
    }

    internal void Heard(long now)
    {
        RecentlyActive = true;
        LastHeard = now;
    }

    /// <summary>
    /// Replication in rounds (thesis, section 4.2.1): a round ends when the follower has what was in the leader's log when it began. A
    /// follower that needs less than an election timeout for a round has caught up.
    /// </summary>
    internal void CatchUp(ulong last, long now, int timeout)
    {
        if (CaughtUp || Match < round.Target)
            return;
        CaughtUp = now - round.Began < timeout;
        round = (last, now);
    }

    /// <summary>
    /// The follower answered a heartbeat. This allows one more probe, or frees one slot in a full pipeline, in case replies were lost.
    /// </summary>
    internal void FreeInflightSlot()
    {
        probeSent = false;
        if (!MaySend && inflight.Count > 0)
            FreeFirstInflight();
    }

    private void FreeFirstInflight() => inflightBytes -= inflight.Dequeue().Bytes;

    private void ClearInflight()
    {
        inflight.Clear();
        inflightBytes = 0;
    }

    private void Probe(ulong next)
    {
        State = ProgressState.Probe;
        Next = next;
        probeSent = false;
        Sending = null;
        ClearInflight();
    }

    private void Replicate()
    {
        State = ProgressState.Replicate;
        Next = Match + 1;
        Sending = null;
        ClearInflight();
    }
}
