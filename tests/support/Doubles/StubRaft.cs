using System.Runtime.CompilerServices;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Tests.Doubles;

/// <summary>
/// A stub of Raft without a log: it reports the leader that the test sets, and no leader responds unless a subclass overrides that.
/// </summary>
internal class StubRaft(TimeProvider clock) : IProposer
{
    private TaskCompletionSource changed = new();

    public LeadershipStatus Current { get; private set; } = LeadershipStatus.Unknown;

    public virtual MembershipView Members => MembershipView.None;

    /// <summary>Completes when the leadership status changes.</summary>
    protected Task Changed => changed.Task;

    internal void SetLeadership(LeadershipStatus status)
    {
        Current = status;
        var previous = changed;
        changed = new();
        previous.SetResult();
    }

    public async IAsyncEnumerable<LeadershipStatus> WatchLeadershipAsync([EnumeratorCancellation] CancellationToken stop)
    {
        while (true)
        {
            var next = Changed;
            yield return Current;
            await next.WaitAsync(stop);
        }
    }

    public async IAsyncEnumerable<MembershipView> WatchMembersAsync([EnumeratorCancellation] CancellationToken stop)
    {
        yield return Members;
        await Task.Delay(Timeout.InfiniteTimeSpan, clock, stop);
    }

    public virtual Task ReadIndexAsync(CancellationToken stop) => Task.Delay(Timeout.InfiniteTimeSpan, clock, stop);

    public virtual Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop) =>
        throw new NotSupportedException("there is no log here");

    public Task AddMemberAsync(PeerId peer, CancellationToken stop) => throw Unsupported();

    public Task RemoveMemberAsync(PeerId peer, CancellationToken stop) => throw Unsupported();

    public virtual Task TransferAsync(PeerId to, CancellationToken stop) => throw Unsupported();

    private static NotSupportedException Unsupported() => new("members do not change here");
}
