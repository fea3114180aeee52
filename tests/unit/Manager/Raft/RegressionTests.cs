using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Unit.Manager.Raft;

/// <summary>Voters that have gone back in time. The scripts whose names have "reverted" show whole recoveries.</summary>
public sealed class RegressionTests
{
    private static readonly PeerId One = new(1), Two = new(2), Three = new(3);

    [Fact]
    public void A_voter_that_has_heard_the_leader_of_a_term_elects_no_other_one_in_that_term()
    {
        var core = Voter(Two);
        core.Step(new() { Kind = MessageKind.Heartbeat, From = One, To = Two, Term = 5 });
        core.ForgetLeader();
        core.Step(new() { Kind = MessageKind.Vote, From = Three, To = Two, Term = 5, LogIndex = 9, LogTerm = 4 });
        Assert.True(core.TakeReady().AfterPersist.Single(reply => reply.Kind == MessageKind.VoteReply).Reject);
    }

    [Fact]
    public void A_leader_that_was_resumed_from_an_earlier_memory_steps_down_and_drops_what_it_has_appended_since()
    {
        var core = Leader();
        core.Propose(new byte[1]);
        core.Step(new() { Kind = MessageKind.HeartbeatReply, From = Two, To = One, Term = 1, LogIndex = 7, LogTerm = 1 });
        core.CampaignNow();
        Assert.Equal((Role.Follower, 1ul, 1), (core.Role, core.Log.Last, core.Regressions));
    }

    [Fact]
    public void An_acknowledgement_that_was_forgotten_does_not_count_towards_a_commit()
    {
        var core = Leader();
        core.Propose(new byte[1]);
        var write = core.TakeReady().Ticket;
        core.Step(new() { Kind = MessageKind.AppendReply, From = Two, To = One, Term = 1, LogIndex = 2 });
        core.Step(new() { Kind = MessageKind.HeartbeatReply, From = Two, To = One, Term = 1, Reject = true, Hint = 2 });
        core.Persisted(write);
        Assert.Equal(1ul, core.Log.Commit);
    }

    [Fact]
    public void An_acknowledgement_beyond_the_leaders_log_commits_nothing()
    {
        var core = Leader();
        core.Propose(new byte[1]);
        core.Persisted(core.TakeReady().Ticket);
        core.Step(new() { Kind = MessageKind.AppendReply, From = Two, To = One, Term = 1, LogIndex = 7 });
        Assert.Equal((1ul, 1ul), (core.Log.Commit, core.Followers[Two].Match));
    }

    /// <summary>With as many new entries as it has forgotten, the length of the follower's log shows nothing.</summary>
    [Theory]
    [InlineData(MessageKind.Append, 1)]
    [InlineData(MessageKind.Append, 3)]
    [InlineData(MessageKind.Append, 5)]
    [InlineData(MessageKind.Heartbeat, 1)]
    [InlineData(MessageKind.Heartbeat, 5)]
    public void A_resumed_leader_commits_nothing_in_place_of_the_entries_that_it_has_forgotten(MessageKind first, int appended)
    {
        var (leader, follower) = (Leader(), Follower(entries: 4));
        for (var count = 0; count < appended; count++)
            leader.Propose(new byte[] { 2 });
        leader.Tick();
        var sent = leader.TakeReady();
        leader.Persisted(sent.Ticket);

        foreach (var message in sent.Messages.Where(message => message.To == Two && message.Kind == first))
            follower.Step(message);
        var replies = follower.TakeReady();
        foreach (var reply in replies.Messages.Concat(replies.AfterPersist))
            leader.Step(reply);

        leader.CampaignNow();
        Assert.Equal((Role.Follower, 1ul, 1ul, 1), (leader.Role, leader.Log.Commit, leader.Log.Last, leader.Regressions));
    }

    [Fact]
    public void A_reply_about_a_snapshot_that_the_leader_has_forgotten_makes_it_step_down()
    {
        var core = Leader();
        core.Step(new() { Kind = MessageKind.SnapshotReply, From = Two, To = One, Term = 1, LogIndex = 7, LogTerm = 1 });
        Assert.Equal((Role.Follower, 1), (core.Role, core.Regressions));
    }

    [Fact]
    public void A_follower_that_has_committed_more_of_an_earlier_term_does_not_depose_a_new_leader()
    {
        var follower = Follower(entries: 4);
        follower.Step(new() { Kind = MessageKind.Heartbeat, From = Three, To = Two, Term = 2 });
        Assert.Equal(0ul, Assert.Single(follower.TakeReady().Messages).Commit);
    }

    /// <summary>It has committed that many entries of term 1.</summary>
    private static RaftCore Follower(int entries)
    {
        var core = Voter(Two);
        core.Step(new()
        {
            Kind = MessageKind.Append, From = One, To = Two, Term = 1, Commit = (ulong)entries,
            Entries = [.. Enumerable.Range(1, entries).Select(index => new Entry((ulong)index, 1, EntryKind.Command, new byte[] { 1 }))],
        });
        core.Persisted(core.TakeReady().Ticket);
        return core;
    }

    private static RaftCore Voter(PeerId self) => new(new() { Self = self, Voters = [One, Two, Three] }, new(), () => 0);

    /// <summary>It leads in term 1, and has committed its first entry.</summary>
    private static RaftCore Leader()
    {
        var core = Voter(One);
        core.CampaignNow();
        core.Step(new() { Kind = MessageKind.PreVoteReply, From = Two, To = One, Term = 1 });
        core.Step(new() { Kind = MessageKind.VoteReply, From = One, To = One, Term = 1 });
        core.Step(new() { Kind = MessageKind.VoteReply, From = Two, To = One, Term = 1 });
        core.Persisted(core.TakeReady().Ticket);
        core.Step(new() { Kind = MessageKind.AppendReply, From = Two, To = One, Term = 1, LogIndex = 1 });
        return core;
    }
}
