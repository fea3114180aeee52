using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

/// <summary>
/// After a restore on new hosts, or when a lost manager was replaced, another manager has an address that a worker remembers.
/// </summary>
public sealed class ManagerSearchTests
{
    private const string Old = "192.0.2.1:2377";
    private const string Other = "192.0.2.2:2377";

    private readonly List<string> dialled = [];

    [Fact]
    public async Task A_new_manager_at_the_address_of_a_former_one_is_found_by_the_hint_of_another()
    {
        using var dispatcher = Search(new() { [Other] = Old }, new ManagerPeer { Address = Old, NodeId = new("former") },
            new ManagerPeer { Address = Other, NodeId = new("other") });
        Assert.Equal("leader", await SessionAsync(dispatcher));
    }

    [Fact]
    public async Task A_link_to_a_former_manager_is_not_used_for_the_new_one_at_its_address()
    {
        using var dispatcher = Search(
            [], new ManagerPeer { Address = Old, NodeId = new("former") }, new ManagerPeer { Address = Other, NodeId = new("other") });
        Assert.Equal("leader", await SessionAsync(dispatcher)); // with the other one, while the link to the former is kept
        dispatcher.SetManagers([new() { Address = Old, NodeId = new("new") }]);
        Assert.Equal("leader", await SessionAsync(dispatcher));
        Assert.Equal([$"former at {Old}", $"other at {Other}", $"new at {Old}"], dialled.Distinct());
    }

    [Fact]
    public async Task A_node_of_a_large_cluster_waits_for_its_part_of_the_spread_before_it_searches_again()
    {
        var (clock, leader) = (new FakeTimeProvider(), new StubDispatcher(null) { Spread = TimeSpan.FromSeconds(20) });
        using var dispatcher = new ClusterDispatcher(
            new() { Managers = [new() { Address = Old }], Dial = _ => new(leader, null), Jitter = () => 0.5, Time = clock });
        await SessionAsync(dispatcher);
        var next = SessionAsync(dispatcher);
        clock.Advance(TimeSpan.FromSeconds(9.9));
        Assert.Equal(1, leader.Sessions);
        clock.Advance(TimeSpan.FromSeconds(0.1));
        await next;
        Assert.Equal(2, leader.Sessions);
    }

    /// <param name="hints">Managers that do not lead, with the address that they name.</param>
    private ClusterDispatcher Search(Dictionary<string, string> hints, params ManagerPeer[] managers) => new(new()
    {
        Managers = managers,
        Dial = peer =>
        {
            dialled.Add($"{peer.NodeId.Value} at {peer.Address}");
            var refusal = peer.NodeId.Value == "former"
                ? new RpcException(RpcStatus.Unavailable, "the server at this address is another node")
                : hints.TryGetValue(peer.Address, out var leader)
                    ? new RpcException(RpcStatus.Unavailable, "not the leader")
                    {
                        Trailers = RpcMetadata.Empty.With(DispatcherRpc.LeaderTrailer, leader),
                    }
                : null;
            return new(new StubDispatcher(refusal), null);
        },
        Jitter = () => 0,
        Timeout = TimeSpan.FromSeconds(5),
    });

    private static async Task<string> SessionAsync(ClusterDispatcher dispatcher)
    {
        await foreach (var message in dispatcher.SessionAsync(
            new() { NodeId = new("w1"), Description = new() }, TestContext.Current.CancellationToken))
            return message.SessionId;
        return "";
    }

    private sealed class StubDispatcher(RpcException? refusal) : IDispatcher
    {
        internal TimeSpan Spread { get; init; }

        internal int Sessions { get; private set; }

        public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
        {
            Sessions++;
            await Task.Yield();
            if (refusal is not null)
                throw refusal;
            yield return new() { SessionId = "leader", Sequence = 1, Spread = Spread };
        }

        public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop) => throw new NotSupportedException();

        public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) => throw new NotSupportedException();

        public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
            throw new NotSupportedException();

        public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) => throw new NotSupportedException();
    }
}
