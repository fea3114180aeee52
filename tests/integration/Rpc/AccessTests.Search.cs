using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Integration.Rpc;

/// <summary>A node's search for the leader among the managers that it knows.</summary>
public sealed partial class AccessTests
{
    [Fact]
    public async Task A_manager_that_is_a_worker_now_does_not_end_the_search_for_another()
    {
        await using var former = await StartAsync(Node("w9", NodeRole.Worker));
        using var channel = former.Channel(Node("w1", NodeRole.Worker));
        var turn = 0;
        using var dispatcher = new ClusterDispatcher(new()
        {
            Managers = [new() { Address = "former:2377" }, new() { Address = "leader:2377" }],
            Dial = peer => new(peer.Address == "former:2377" ? DispatcherRpc.Client(channel) : new Leader(), null),
            Jitter = () => turn++ * 0.1, // in the order of the list
            HedgeDelay = TimeSpan.FromHours(1),
        });
        var messages = await dispatcher.SessionAsync(new() { NodeId = new("w1"), Description = new() }, Stop).ToListAsync(Stop);
        Assert.Equal("with the leader", Assert.Single(messages).SessionId);
    }

    private sealed class Leader : IDispatcher
    {
        public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
        {
            await Task.Yield();
            yield return new() { SessionId = "with the leader", Sequence = 1 };
        }

        public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop) =>
            throw new NotSupportedException("nobody beats here");

        public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) =>
            throw new NotSupportedException("nobody reports here");

        public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
            throw new NotSupportedException("nobody asks here");

        public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) =>
            throw new NotSupportedException("nobody attaches here");
    }
}
