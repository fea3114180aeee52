using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class WaitingCallerTests
{
    private readonly WaitingCallers callers = new();

    private Task<ulong> Propose(ulong index, ulong term)
    {
        var done = new TaskCompletionSource<ulong>();
        callers.Proposed((index, term), done);
        return done.Task;
    }

    private Task<ulong> Read(ulong number)
    {
        var done = new TaskCompletionSource<ulong>();
        callers.AskedRead(number, done);
        return done.Task;
    }

    private static Entry Entry(ulong index, ulong term) => new(index, term, EntryKind.Command, default);

    [Fact]
    public async Task A_proposal_whose_place_another_leaders_entry_took_is_dropped()
    {
        var (kept, lost) = (Propose(4, 2), Propose(5, 2));
        callers.Applied(Entry(4, 2));
        callers.Applied(Entry(5, 3));
        Assert.Equal(4ul, await kept);
        await Assert.ThrowsAsync<ProposalDroppedException>(() => lost);
    }

    [Fact]
    public async Task Proposals_are_dropped_with_the_term_that_they_were_made_in()
    {
        var proposal = Propose(4, 2);
        callers.KeepProposalsOf(2);
        Assert.False(proposal.IsCompleted);
        callers.KeepProposalsOf(null);
        await Assert.ThrowsAsync<ProposalDroppedException>(() => proposal);
    }

    [Fact]
    public async Task A_read_waits_until_its_read_point_is_applied()
    {
        var (first, second, third) = (Read(1), Read(2), Read(3));
        callers.CompleteReads([new(2, 10)], applied: 9);
        Assert.False(first.IsCompleted || second.IsCompleted);
        callers.CompleteReads([], applied: 10);
        Assert.Equal((10ul, 10ul), (await first, await second));
        callers.CompleteReads([new(3, null)], applied: 10);
        await Assert.ThrowsAsync<ProposalDroppedException>(() => third);
    }
}
