using System.Collections.Immutable;
using System.Diagnostics;

namespace Orchestrator.Manager.Raft.Core;

/// <summary>
/// Raft as a function of its inputs: Ongaro, "Consensus: Bridging Theory and Practice" (the thesis) and "In Search of an
/// Understandable Consensus Algorithm" (the paper). Messages, ticks, proposals and completed writes go in; <see cref="Ready"/> comes out.
/// </summary>
internal sealed partial class RaftCore
{
    private readonly RaftOptions options;
    private readonly Func<int> draw;
    private readonly RaftLog log;
    private readonly Outbox outbox;
    private readonly Replication replication;
    private readonly PendingReads reads;
    private readonly ReadRounds rounds;
    private readonly SnapshotReceiver arrival;
    private HardState written;
    private PeerId vote;
    private SnapshotMeta? install;
    private ulong persistedTicket;
    private bool broadcastDue;

    /// <param name="draw">Gives the extra ticks of the next election timeout, from zero to below
    /// <see cref="RaftOptions.ElectionTicks"/>.</param>
    internal RaftCore(RaftInitialState start, RaftOptions options, Func<int> draw)
    {
        Self = start.Self;
        this.options = options;
        this.draw = draw;
        log = new RaftLog(start.Snapshot, start.Entries, start.HardState.Commit, Membership.FromVoters(start.Voters));
        outbox = new Outbox(Self, () => Term);
        replication = new Replication(Self, log, options, outbox);
        reads = new PendingReads(start.FirstRead >> 1); // leaves half of all numbers for later reads
        rounds = new ReadRounds(Self);
        arrival = new SnapshotReceiver(Self);
        written = start.HardState;
        Term = start.HardState.Term;
        vote = start.HardState.Vote;
        ResetTimeout();
    }

    internal PeerId Self { get; }

    /// <summary>The members in force: the newest in the log, committed or not.</summary>
    internal Membership Membership => log.Membership;

    internal ulong Term { get; private set; }

    internal Role Role { get; private set; }

    internal PeerId Leader { get; private set; }

    internal RaftLog Log => log;

    /// <summary>The members that have not answered the leader for an election timeout, as it last reported.</summary>
    internal ImmutableArray<PeerId> Silent { get; private set; } = [];

    internal bool HasReady =>
        install is not null || log.HasUnwritten || log.Applied < log.Commit || !outbox.IsEmpty
        || broadcastDue || arrival.HasStaged || reads.HasOutput || MayConfirm || written.Term != Term || written.Vote != vote;

    /// <summary>Time passes by one tick.</summary>
    /// <param name="electionFactor">Multiplies the election timeout. Heartbeats keep their rate, so voters need not agree on it. It
    /// allows for a leader that pauses, and not for one whose connection has broken.</param>
    internal void Tick(int electionFactor = 1)
    {
        if (++ticksSinceCounted >= electionFactor || hasLostLeader)
            (electionElapsed, ticksSinceCounted) = (electionElapsed + 1, 0);
        replication.Tick();
        reads.Repeat();
        if (Role == Role.Leader)
        {
            TickLeader();
            return;
        }

        if (electionElapsed >= timeout && MayCampaign)
            Campaign(transfer: false);
    }

    /// <summary>
    /// Asks for a read point, which arrives in <see cref="Ready.Reads"/>. Returns the read's number, or null if no leader is known.
    /// </summary>
    internal ulong? AskRead() => Leader.IsNone ? null : reads.Ask();

    /// <summary>
    /// Handles a message from a peer, even from one that this log does not know as a member: the log may be behind (thesis, section 4.1).
    /// </summary>
    internal void Step(Message m)
    {
        if (m.Term > Term && !AcceptHigherTerm(m))
            return;
        if (m.Term < Term)
        {
            ReplyToStale(m);
            return;
        }

        switch (m.Kind)
        {
            case MessageKind.PreVote or MessageKind.Vote:
                OnVoteRequest(m);
                break;
            case MessageKind.PreVoteReply or MessageKind.VoteReply:
                OnVoteReply(m);
                break;
            case MessageKind.Append:
                FollowLeader(m);
                OnAppend(m);
                break;
            case MessageKind.Heartbeat:
                FollowLeader(m);
                OnHeartbeat(m);
                break;
            case MessageKind.Snapshot:
                FollowLeader(m);
                OnSnapshot(m);
                break;
            case MessageKind.AppendReply:
                OnAppendReply(m);
                break;
            case MessageKind.HeartbeatReply:
                OnHeartbeatReply(m);
                break;
            case MessageKind.TimeoutNow:
                OnTimeoutNow();
                break;
            case MessageKind.SnapshotReply:
                OnSnapshotReply(m);
                break;
            case MessageKind.ReadIndex:
                OnReadIndex(m);
                break;
            case MessageKind.ReadIndexReply:
                OnReadIndexReply(m);
                break;
            default:
                throw new UnreachableException();
        }
    }

    /// <summary>The write with this ticket, and so every earlier one, is durable.</summary>
    internal void Persisted(ulong ticket)
    {
        persistedTicket = Math.Max(persistedTicket, ticket);
        log.Persisted(ticket);
        if (Role == Role.Leader)
            AdvanceCommit();
    }

    /// <summary>True while writes are under way: what is in <see cref="Ready.AfterPersist"/> has to wait for the last of them.</summary>
    internal bool IsWriting => persistedTicket < LastTicket;

    /// <summary>The ticket of the newest write handed out.</summary>
    internal ulong LastTicket { get; private set; }

    /// <summary>The node stored a snapshot of its applied state; entries through the index can be dropped.</summary>
    internal void Compact(SnapshotMeta snapshot, ulong through) => log.Compact(snapshot, through);

    /// <summary>Returns the work that has become due since the last call.</summary>
    internal Ready TakeReady()
    {
        if (broadcastDue && Role == Role.Leader)
            replication.Broadcast();
        broadcastDue = false;
        if (!HasForgotten)
            forgotten = default;
        ForwardReads();
        AssertInvariants();
        var hardState = new HardState(Term, vote, log.Commit);
        var changed = written.Term != Term || written.Vote != vote;
        // a commit index alone is not worth a write: a restarted node learns it again from its leader
        var write = changed || log.HasUnwritten || install is not null;
        if (write)
        {
            LastTicket++;
            written = hardState;
        }

        var (messages, afterPersist) = outbox.Take();
        var ready = new Ready
        {
            Ticket = write ? LastTicket : 0,
            HardState = write ? hardState : null,
            Entries = write ? log.TakeUnwritten(LastTicket) : [],
            Staged = arrival.TakeStaged(),
            Install = install,
            Messages = messages,
            AfterPersist = afterPersist,
            Committed = log.TakeCommitted(),
            Reads = reads.TakePoints(),
        };
        install = null;
        return ready;
    }

    /// <summary>Runs before anything is written, sent or applied.</summary>
    private void AssertInvariants()
    {
        log.AssertOrder();
        RaftInvariant.Assert(Term >= written.Term && log.Commit >= written.Commit, "the term and the commit index never decrease");
        RaftInvariant.Assert(Term > written.Term || written.Vote.IsNone || vote == written.Vote, "a voter votes once in a term");
        RaftInvariant.Assert(log.LastTerm <= Term, "no entry is of a later term than the voter");
        RaftInvariant.Assert(
            Role != Role.Leader || (Leader == Self && vote == Self && log.LastTerm == Term),
            "a leader has voted for itself, and its log ends in its own term");
    }

    private void Send(Message m) => outbox.Send(m);

    /// <summary>Only the leader of a term commits that term's entries, so it finds out whether it has forgotten that it did.</summary>
    private void Reply(Message m) => Send(m with { Commit = log.TermAt(log.Commit) == Term ? log.Commit : 0 });

    private void OnHeartbeat(Message m)
    {
        Silent = m.Silent;
        var lacksEntry = m.LogIndex > log.Commit && !log.Matches(m.LogIndex, m.LogTerm);
        if (lacksEntry)
            NoteForgotten(new(m.LogIndex, m.LogTerm));
        else
            log.CommitTo(Math.Min(m.Commit, log.Last));
        Reply(new()
        {
            Kind = MessageKind.HeartbeatReply, To = m.From, Context = m.Context, LogIndex = log.Last, LogTerm = log.LastTerm,
            Reject = lacksEntry, Hint = lacksEntry ? m.LogIndex : 0,
        });
    }

    private void OnAppend(Message m)
    {
        if (m.LogIndex < log.Commit)
        {
            // An outdated message: committed entries do not change.
            Reply(new() { Kind = MessageKind.AppendReply, To = m.From, LogIndex = log.Commit });
            return;
        }

        if (!log.Matches(m.LogIndex, m.LogTerm))
        {
            var (hint, hintTerm) = log.LastNotAbove(m.LogIndex, m.LogTerm);
            Reply(new()
            {
                Kind = MessageKind.AppendReply, To = m.From, Reject = true, LogIndex = m.LogIndex, Hint = hint, HintTerm = hintTerm,
            });
            return;
        }

        log.Merge(m.Entries);
        var lastNew = m.LogIndex + (ulong)m.Entries.Count;
        log.CommitTo(Math.Min(m.Commit, lastNew));
        if (!m.Notice)
            Reply(new() { Kind = MessageKind.AppendReply, To = m.From, LogIndex = lastNew });
    }

    private void OnSnapshot(Message m)
    {
        var meta = m.Snapshot ?? throw new ArgumentException("a snapshot message without metadata", nameof(m));
        if (meta.Index <= log.Commit)
        {
            Reply(new() { Kind = MessageKind.AppendReply, To = m.From, LogIndex = log.Commit });
            return;
        }

        if (log.Matches(meta.Index, meta.Term))
        {
            // This node has all of the entries, and only did not know yet that they are committed.
            log.CommitTo(meta.Index);
            Reply(new() { Kind = MessageKind.AppendReply, To = m.From, LogIndex = meta.Index });
            return;
        }

        var complete = arrival.Take(m, meta, out var reply);
        if (reply is not null)
            Reply(reply);
        if (!complete)
            return;
        log.Restore(meta);
        install = meta;
        Reply(new() { Kind = MessageKind.AppendReply, To = m.From, LogIndex = meta.Index });
    }

    private void OnReadIndexReply(Message m)
    {
        if (Role != Role.Leader && m.From == Leader)
            reads.Resolve(m.Context, m.LogIndex);
    }
}
