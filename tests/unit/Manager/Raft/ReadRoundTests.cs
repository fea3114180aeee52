using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class ReadRoundTests
{
    private static readonly PeerId Leader = new(1);
    private static readonly PeerId Requester = new(2);
    private static readonly Membership Three = Membership.FromVoters([Leader, Requester, new(3)]);
    private readonly ReadRounds rounds = new(Leader);
    private readonly List<(PeerId Requester, ulong Read, ulong Index)> responses = [];

    private bool Finish() => rounds.TryFinish(Three, (requester, read, index) => responses.Add((requester, read, index)));

    [Fact]
    public void Reads_are_answered_with_the_commit_index_from_the_start_of_their_round()
    {
        rounds.Gather(Requester, 5);
        rounds.Begin(commit: 10);
        rounds.Gather(Requester, 6); // shares the next round
        Assert.False(Finish());
        Assert.True(rounds.Confirm(Requester, rounds.Current));
        Assert.True(Finish());
        Assert.Equal([(Requester, 5ul, 10ul)], responses);
        Assert.True(rounds.IsDue);
    }

    [Fact]
    public void A_confirmation_of_an_earlier_round_does_not_count()
    {
        rounds.Gather(Leader, 1);
        rounds.Begin(commit: 10);
        var first = rounds.Current;
        rounds.Confirm(Requester, first);
        Assert.True(Finish());
        rounds.Gather(Leader, 2);
        rounds.Begin(commit: 11);
        Assert.False(rounds.Confirm(new(3), first));
        Assert.False(Finish());
    }

    [Fact]
    public void A_response_covers_all_reads_up_to_its_number_once()
    {
        var reads = new PendingReads(100);
        Assert.Equal((101ul, 102ul), (reads.Ask(), reads.Ask()));
        Assert.Equal(102ul, reads.TakeRequest());
        Assert.Null(reads.TakeRequest());
        reads.Repeat();
        Assert.Equal(102ul, reads.TakeRequest());
        reads.Resolve(102, 7);
        reads.Resolve(102, 8);
        reads.Resolve(90, 9); // from before a restart
        Assert.Equal([new ReadPoint(102, 7)], reads.TakePoints());
        reads.Repeat();
        Assert.Null(reads.TakeRequest());
    }

    [Fact]
    public void Reads_fail_when_no_leader_is_known_and_go_to_the_next_one_otherwise()
    {
        var reads = new PendingReads(0);
        reads.Ask();
        reads.TakeRequest();
        reads.ChangeLeader(Requester);
        Assert.Equal(1ul, reads.TakeRequest());
        reads.ChangeLeader(PeerId.None);
        Assert.Equal([new ReadPoint(1, null)], reads.TakePoints());
    }
}
