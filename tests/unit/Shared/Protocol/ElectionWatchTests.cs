using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

/// <summary>A node with three managers, of which the first leads. Its random delays are zero.</summary>
public sealed class ElectionWatchTests
{
    private static readonly ManagerPeer[] Peers =
        [.. Enumerable.Range(1, 3).Select(n => new ManagerPeer { Address = $"192.0.2.{n}:2377" })];

    private readonly Manager[] managers = [new("first"), new("second"), new("third")];
    private readonly FakeTimeProvider clock = new();
    private int dials;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_leaves_a_silent_leader_for_the_elected_one_over_the_connection_that_it_has()
    {
        using var dispatcher = Connect(TimeSpan.FromSeconds(10));
        await using var session = await OpenAsync(dispatcher);
        Assert.Equal([0, 1, 1], managers.Select(manager => manager.Watches));
        var next = session.MoveNextAsync().AsTask();
        managers[2].Elected.SetResult();
        Assert.Equal("another manager was elected", (await Assert.ThrowsAsync<RpcException>(() => next)).Detail);

        managers[0].IsGone = true;
        await using var second = await OpenAsync(dispatcher);
        Assert.Equal("third", second.Current.SessionId);
        Assert.Equal(0, managers[1].Sessions);
        Assert.Equal(1, managers[2].Dials);
    }

    [Fact]
    public async Task A_node_of_a_small_cluster_has_no_connection_to_the_followers()
    {
        using var dispatcher = Connect(TimeSpan.Zero);
        await using var session = await OpenAsync(dispatcher);
        Assert.Equal(1, dials);
    }

    private async Task<IAsyncEnumerator<Assignments>> OpenAsync(ClusterDispatcher dispatcher)
    {
        var session = dispatcher.SessionAsync(new() { NodeId = new("w1"), Description = new() }, Stop).GetAsyncEnumerator(Stop);
        var first = session.MoveNextAsync().AsTask();
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(await first);
        clock.Advance(TimeSpan.FromMilliseconds(1));
        return session;
    }

    private ClusterDispatcher Connect(TimeSpan spread)
    {
        managers[0].Elected.SetResult();
        return new(new()
        {
            Managers = Peers, Jitter = () => 0, Time = clock,
            Dial = peer =>
            {
                var manager = managers[Array.FindIndex(Peers, known => known.Address == peer.Address)];
                (manager.Spread, manager.Dials, dials) = (spread, manager.Dials + 1, dials + 1);
                return new(manager, null);
            },
        });
    }

    private sealed class Manager(string name) : IDispatcher
    {
        internal TaskCompletionSource Elected { get; } = new();
        internal TimeSpan Spread { get; set; }
        internal bool IsGone { get; set; }
        internal int Dials { get; set; }
        internal int Sessions { get; private set; }
        internal int Watches { get; private set; }

        public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
        {
            Sessions++;
            if (IsGone || !Elected.Task.IsCompleted)
                throw new RpcException(RpcStatus.Unavailable, "not the leader");
            yield return new() { SessionId = name, Sequence = 1, Spread = Spread, Managers = Peers };
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }

        public async Task<AwaitElectionReply> AwaitElectionAsync(AwaitElectionRequest request, CancellationToken stop)
        {
            Watches++;
            if (IsGone)
                throw new RpcException(RpcStatus.Unavailable, "refused");
            await Elected.Task.WaitAsync(stop);
            return new();
        }

        public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop) => throw new NotSupportedException();

        public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) => throw new NotSupportedException();

        public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
            throw new NotSupportedException();

        public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) => throw new NotSupportedException();
    }
}
