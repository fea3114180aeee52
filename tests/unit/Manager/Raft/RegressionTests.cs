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
