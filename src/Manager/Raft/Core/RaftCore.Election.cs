namespace Orchestrator.Manager.Raft.Core;

/// <summary>Terms, roles, campaigns and votes: paper, sections 5.2 and 5.4.1; thesis, section 9.6 (pre-vote).</summary>
internal sealed partial class RaftCore
{
    private readonly Dictionary<PeerId, bool> votes = [];
    private bool campaignIsTransfer;
    private bool hasLostLeader;
    private int electionElapsed;
    private int ticksSinceCounted;
    private int timeout;

    /// <summary>
    /// The end that this voter's log had before its disk or its memory went back in time. Until the log is there again, the voter votes as
    /// if it were, and does not campaign. It is not stored: the leader repeats it in every heartbeat.
    /// </summary>
    private LogEnd forgotten;

    /// <summary>Grows with each proof that this voter has gone back in time.</summary>
    internal int Regressions { get; private set; }

    private bool HasForgotten => !log.End.Covers(forgotten);

    /// <summary>
    /// A voter that is being removed may campaign until its removal is committed: its log may be the only one that is complete enough to
    /// win the votes of the others (thesis, section 4.2.2). It does not count itself then.
    /// </summary>
    private bool MayCampaign => !HasForgotten
        && (Membership.IsVoter(Self) || (log.MembershipIndex > log.Commit && log.MembershipAt(log.MembershipIndex - 1).IsVoter(Self)));

    /// <summary>Starts an election at once: the only voter has nobody to wait for.</summary>
    internal void CampaignNow()
    {
        if (Role != Role.Leader && MayCampaign)
            Campaign(transfer: false);
    }

    /// <summary>
    /// The connection to the leader broke. This node forgets the leader, so that it can vote for a candidate before the timeout has passed
    /// (etcd's ForgetLeader). If the leader is alive, its next heartbeat makes it known again.
    /// </summary>
    internal void ForgetLeader()
    {
        if (Role != Role.Follower)
            return;
        Follow(PeerId.None);
        hasLostLeader = true;
    }

    private void NoteForgotten(LogEnd end)
    {
        if (forgotten.Covers(end))
            return;
        forgotten = end;
        Regressions++;
    }

    private void Campaign(bool transfer)
    {
        campaignIsTransfer = transfer;
        votes.Clear();
        ResetTimeout();
        if (Membership.IsSole(Self) || transfer)
        {
            StartElection();
            return;
        }

        Role = Role.PreCandidate;
        Follow(PeerId.None);
        votes[Self] = true;
        AskForVotes(MessageKind.PreVote, Term + 1);
    }

    private void StartElection()
    {
        BecomeFollower(Term + 1, PeerId.None);
        Role = Role.Candidate;
        vote = Self;
        votes.Clear();
        // This node's own vote counts when it is durable, like all others: it is sent as a message to itself.
        Send(new() { Kind = MessageKind.VoteReply, To = Self });
        AskForVotes(MessageKind.Vote, Term);
    }

    private void AskForVotes(MessageKind kind, ulong term)
    {
        foreach (var voter in Membership.Electors)
        {
            if (voter != Self)
                Send(new()
                {
                    Kind = kind, To = voter, Term = term, LogIndex = log.Last, LogTerm = log.LastTerm, Transfer = campaignIsTransfer,
                });
        }
    }

    /// <summary>
    /// False if the message has to be dropped: this node still hears from a leader, and that leader did not ask for this campaign.
    /// </summary>
    private bool AcceptHigherTerm(Message m)
    {
        var asks = m.Kind is MessageKind.PreVote or MessageKind.Vote;
        if (asks && !m.Transfer && !Leader.IsNone && electionElapsed < options.ElectionTicks)
            return false;
        // A pre-vote and its approval name a term that no voter has entered yet.
        if (m.Kind == MessageKind.PreVote || (m.Kind == MessageKind.PreVoteReply && !m.Reject))
            return true;
        BecomeFollower(m.Term, m.Kind is MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot ? m.From : PeerId.None);
        return true;
    }

    /// <summary>Answers a message from an old term with the new one: an old leader steps down, an old candidate catches up.</summary>
    private void ReplyToStale(Message m)
    {
        if (m.Kind is MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot)
            Send(new() { Kind = MessageKind.AppendReply, To = m.From, Reject = true, LogIndex = m.LogIndex, Hint = log.Last });
        else if (m.Kind == MessageKind.PreVote)
            Send(new() { Kind = MessageKind.PreVoteReply, To = m.From, Reject = true });
    }

    private void OnVoteRequest(Message m)
    {
        var pre = m.Kind == MessageKind.PreVote;
        var free = vote == m.From || vote.IsNone || (pre && m.Term > Term);
        var candidate = new LogEnd(m.LogIndex, m.LogTerm);
        var granted = free && candidate.Covers(log.End) && candidate.Covers(forgotten);
        if (granted && !pre)
        {
            vote = m.From;
            electionElapsed = 0;
        }

        Send(new()
        {
            Kind = pre ? MessageKind.PreVoteReply : MessageKind.VoteReply,
            To = m.From,
            Term = granted ? m.Term : Term,
            Reject = !granted,
        });
    }

    private void OnVoteReply(Message m)
    {
        var wanted = Role switch
        {
            Role.PreCandidate => MessageKind.PreVoteReply,
            Role.Candidate => MessageKind.VoteReply,
            _ => default,
        };
        if (m.Kind != wanted || (Role == Role.PreCandidate && !m.Reject && m.Term != Term + 1))
            return;
        votes.TryAdd(m.From, !m.Reject);
        switch (Membership.Count(votes))
        {
            case Tally.Won when Role == Role.PreCandidate:
                StartElection();
                break;
            case Tally.Won:
                BecomeLeader();
                break;
            case Tally.Lost:
                BecomeFollower(Term, PeerId.None);
                break;
            default:
                break;
        }
    }

    private void FollowLeader(Message m)
    {
        if (Role == Role.Leader)
            throw new InvalidOperationException($"two leaders, {Self} and {m.From}, in term {Term}");
        if (Role != Role.Follower || Leader != m.From)
            BecomeFollower(Term, m.From);

        // This voter may have elected that leader and forgotten it. A second vote would give the term a second leader.
        if (vote.IsNone)
            vote = m.From;
        electionElapsed = 0;
    }

    private void BecomeFollower(ulong term, PeerId leader)
    {
        if (term > Term)
        {
            Term = term;
            vote = PeerId.None;
        }

        Role = Role.Follower;
        Follow(leader);
        Transferee = PeerId.None;
        replication.Clear();
        ResetTimeout();
    }

    private void BecomeLeader()
    {
        Role = Role.Leader;
        Follow(Self);
        electionElapsed = 0;
        Transferee = PeerId.None;
        Silent = [];
        replication.Begin();
        AppendOwn(EntryKind.Empty, default);
        replication.Broadcast();
    }

    /// <summary>
    /// The leader changed. Reads that were gathered for the old one are dropped. This node's own are sent to the new leader, or fail if
    /// there is none.
    /// </summary>
    private void Follow(PeerId leader)
    {
        if (leader == Leader)
            return;
        (Leader, hasLostLeader) = (leader, false);
        rounds.Drop();
        reads.ChangeLeader(leader);
    }

    private void OnTimeoutNow()
    {
        if (Role == Role.Follower && MayCampaign)
            Campaign(transfer: true);
    }

    private void ResetTimeout()
    {
        (electionElapsed, hasLostLeader) = (0, false);
        timeout = options.ElectionTicks + draw();
    }
}
