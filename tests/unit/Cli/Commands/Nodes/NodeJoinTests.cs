using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes;

public sealed class NodeJoinTests
{
    [Fact]
    public async Task A_request_waits_for_an_election_but_not_for_other_errors()
    {
        var statuses = new Queue<int>([503, 200, 404]);
        var stop = TestContext.Current.CancellationToken;
        Assert.Equal(200, await NodeJoin.WithLeaderAsync(TimeProvider.System, Request, stop));
        await Assert.ThrowsAsync<EngineException>(() => NodeJoin.WithLeaderAsync(TimeProvider.System, Request, stop));

        Task<int> Request() =>
            statuses.Dequeue() is var status and not 200 ? throw new EngineException(status, "", []) : Task.FromResult(200);
    }
}
