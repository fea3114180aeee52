namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// The leader's decisions. Commit: paper, sections 5.3 and 5.4.2. Reads: thesis, section 6.4. Leadership transfer: section 3.10. Changes of
/// members: chapter 4; arbitrary changes by joint consensus, section 4.3.
/// </summary>
internal sealed partial class RaftCore
{
    /// <summary>Ticks since a transfer began. It has its own count, because it must not postpone the check of the quorum.</summary>
    private int transferElapsed;

    internal IReadOnlyDictionary<PeerId, Progress> Followers => replication.Followers;

    /// <summary>An entry of this term is applied, and so is everything that earlier leaders committed (thesis, section 6.4).</summary>
    internal bool HasAppliedOwnTerm => Role == Role.Leader && log.TermAt(log.Applied) == Term;

    /// <summary>The peer that is to take over the leadership. None after it did, or took too long.</summary>
    internal PeerId Transferee { get; private set; }

    /// <summary>A change of members is under way, or its last step is not committed yet.</summary>
    internal bool IsChanging => Membership.IsJoint || log.MembershipIndex > log.Commit;

    /// <summary>Appends the bytes if this node leads. Null: it does not, or it is handing leadership over.</summary>
    internal (ulong Index, ulong Term)? Propose(ReadOnlyMemory<byte> data)
    {
        if (Role != Role.Leader || !Transferee.IsNone)
            return null;
        AppendOwn(EntryKind.Command, data);
        broadcastDue = true; // all proposals of one turn are sent together
        return (log.Last, Term);
    }

    /// <summary>
    /// Begins to replace the members. The second half of a change of voters follows by itself when the first is committed; the change is
    /// done when <see cref="IsChanging"/> is false again.
    /// </summary>
    /// <returns>Null: this node does not lead, hands leadership over, has committed nothing in its term yet, or another change is under
    /// way.</returns>
    /// <exception cref="ArgumentException">There would be no voter, or a peer would be both voter and learner.</exception>
    internal (ulong Index, ulong Term)? ProposeMembership(IReadOnlyCollection<PeerId> voters, IReadOnlyCollection<PeerId> learners)
    {
        if (voters.Count == 0)
            throw new ArgumentException("a cluster needs a voter", nameof(voters));
        if (learners.Any(voters.Contains))
            throw new ArgumentException("a learner does not vote", nameof(learners));
        // Until an entry of this term is committed, a change by an earlier leader may still turn up.
        if (Role != Role.Leader || !Transferee.IsNone || IsChanging || log.TermAt(log.Commit) != Term)
            return null;
        AppendMembership(Membership.Change(voters, learners));
        broadcastDue = true;
        return (log.Last, Term);
    }

    /// <summary>A learner that could vote at once without holding up the others.</summary>
    internal bool IsCaughtUp(PeerId learner) =>
        Followers.TryGetValue(learner, out var follower) && follower.CaughtUp && !Silent.Contains(learner);

    /// <summary>Hands over the leadership when the peer's log is complete. Until then proposals are refused.</summary>
    internal bool TransferTo(PeerId peer)
    {
        if (Role != Role.Leader || !Membership.Voters.Contains(peer) || !Followers.TryGetValue(peer, out var follower))
            return false;
        Transferee = peer;
        transferElapsed = 0;
        if (follower.Match < log.Last && follower.MaySend)
            replication.SendAppend(peer, follower);
        FinishTransfer(peer, follower);
        return true;
    }

    /// <summary>Messages to the peer were lost: go back to one append at a time.</summary>
    internal void ReportUnreachable(PeerId peer)
    {
        if (Followers.TryGetValue(peer, out var follower) && follower.State == ProgressState.Replicate)
            follower.Probe();
    }

    /// <summary>A chunk of a snapshot did not reach the peer.</summary>
    internal void ReportSnapshotLost(PeerId peer)
    {
        if (Followers.TryGetValue(peer, out var follower))
            follower.Sending?.Lost();
    }

    private void TickLeader()
    {
        if (!Transferee.IsNone && ++transferElapsed >= options.ElectionTicks)
            Transferee = PeerId.None; // a transfer that takes longer than an election has failed (thesis, section 3.10)
        if (electionElapsed >= options.ElectionTicks)
        {
            electionElapsed = 0;
            if (!replication.TakeQuorum())
            {
                // A leader that has not heard from a majority for an election timeout may already be replaced: it stops leading (thesis,
                // section 6.2).
                BecomeFollower(Term, PeerId.None);
                return;
            }
        }

        if (!replication.IsHeartbeatDue)
            return;
        Silent = replication.Heartbeat(rounds.Current);
        replication.RepeatChunks();
    }

    private void AppendOwn(EntryKind kind, ReadOnlyMemory<byte> data) => log.Append(new(log.Last + 1, Term, kind, data));

    /// <summary>
    /// Returns the sender of a reply; null if the reply does not count. A follower that has written or committed more of this term than
    /// its leader proves that the leader was resumed from a snapshot of its memory. What the leader has appended since then has the
    /// indexes and the term of other entries.
    /// </summary>
    private Progress? AcceptReply(Message m)
    {
        if (Role != Role.Leader || replication.Heard(m.From) is not { } follower)
            return null;
        var lacksEntry = m.LogTerm == Term && m.LogIndex > log.Last;
        if (!lacksEntry && m.Commit <= log.Commit)
            return follower;
        NoteForgotten(new(m.LogTerm == Term ? Math.Max(m.LogIndex, m.Commit) : m.Commit, Term));
        log.DropUncommitted();
        BecomeFollower(Term, PeerId.None);
        return null;
    }

    private void OnAppendReply(Message m)
    {
        if (AcceptReply(m) is not { } follower)
            return;
        if (m.Reject)
        {
            var tryAfter = m.HintTerm > 0 ? log.LastNotAbove(m.Hint, m.HintTerm).Index : m.Hint;
            if (follower.Refused(m.LogIndex, tryAfter))
                replication.SendAppend(m.From, follower);
            return;
        }

        if (m.LogIndex > log.Last)
            return; // without its term the index proves nothing, and the next reply to a heartbeat has both
        var stateBefore = follower.State;
        var moved = follower.Accepted(m.LogIndex);
        replication.CatchUp(follower);
        if (moved)
            AdvanceCommit();
        if (Role != Role.Leader)
            return; // the commit completed this node's own removal
        if (stateBefore != follower.State)
            replication.SendAppend(m.From, follower); // also without entries: while it was probed, it did not get the commit index
        else if (moved && follower.Next <= log.Last)
            broadcastDue = true; // more entries may be in flight now; they are sent at the end of this turn
        FinishTransfer(m.From, follower);
    }

    private void OnHeartbeatReply(Message m)
    {
        if (AcceptReply(m) is not { } follower)
            return;
        if (m.Reject && m.Hint == follower.Match)
            follower.Restart(Math.Min(m.LogIndex, log.Last) + 1);
        follower.FreeInflightSlot();
        replication.CatchUp(follower);
        if (rounds.Confirm(m.From, m.Context))
            FinishReads();
        if (follower.Match < log.Last && follower.State != ProgressState.Snapshot && follower.MaySend)
            replication.SendAppend(m.From, follower);
    }

    private void OnSnapshotReply(Message m)
    {
        if (AcceptReply(m) is { } follower)
            replication.ContinueSnapshot(m, follower);
    }

    /// <summary>An entry of an earlier term is committed only by one of this term above it (section 5.4.2, figure 8).</summary>
    private void AdvanceCommit()
    {
        var index = replication.Committed;
        if (log.TermAt(index) != Term || !log.CommitTo(index))
            return;
        broadcastDue = true; // one broadcast for all replies of this turn
        replication.MarkCommitAdvanced();
        if (log.MembershipIndex <= log.Commit && (Membership.IsJoint || !Membership.IsVoter(Self) || replication.HasRemovedFollowers))
            FinishMembership();
    }

    private void AppendMembership(Membership next)
    {
        AppendOwn(EntryKind.Membership, next.Encode());
        replication.FollowMembership();
    }

    /// <summary>The newest membership is committed, and the next step of the change is due.</summary>
    private void FinishMembership()
    {
        if (Membership.IsJoint)
        {
            AppendMembership(Membership.Leave());
            return;
        }

        replication.Broadcast(); // notifies removed members before they are forgotten
        replication.ForgetRemovedFollowers();
        if (Membership.IsVoter(Self))
            return;
        // This node led until its own removal was committed (section 4.2.2). The voter with the longest log takes over at once.
        var successor = Followers.Where(f => Membership.IsVoter(f.Key)).OrderByDescending(f => f.Value.Match).Select(f => f.Key)
            .FirstOrDefault();
        if (!successor.IsNone)
            Send(new() { Kind = MessageKind.TimeoutNow, To = successor });
        BecomeFollower(Term, PeerId.None);
    }

    private void FinishTransfer(PeerId peer, Progress follower)
    {
        if (peer == Transferee && follower.Match == log.Last)
            Send(new() { Kind = MessageKind.TimeoutNow, To = peer });
    }

    private bool MayConfirm => Role == Role.Leader && rounds.IsDue && log.TermAt(log.Commit) == Term;

    /// <summary>Sends the reads that are due: in a message to the leader, or, on the leader, into its next round.</summary>
    private void ForwardReads()
    {
        if (reads.TakeRequest() is { } read && !Leader.IsNone)
        {
            if (Role == Role.Leader)
                rounds.Gather(Self, read);
            else
                Send(new() { Kind = MessageKind.ReadIndex, To = Leader, Context = read });
        }

        if (rounds.Current > 0)
            FinishReads(); // the voters that have not answered may have been removed
        if (!MayConfirm)
            return;
        rounds.Begin(log.Commit);
        if (!FinishReads())
            Silent = replication.Heartbeat(rounds.Current);
    }

    private void OnReadIndex(Message m)
    {
        if (Role == Role.Leader)
            rounds.Gather(m.From, m.Context);
    }

    private bool FinishReads() => rounds.TryFinish(Membership, (requester, read, index) =>
    {
        if (requester == Self)
            reads.Resolve(read, index);
        else
            Send(new() { Kind = MessageKind.ReadIndexReply, To = requester, LogIndex = index, Context = read });
    });
}
