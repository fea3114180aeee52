using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager;

namespace Orchestrator.Tests.Unit.Daemon.ApiForwarding;

public sealed class NodeFanOutTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private readonly FakeTimeProvider time = new();

    [Fact]
    public async Task Each_node_gives_its_value_or_its_problem()
    {
        Node[] nodes =
            [Scene.NodeOf(1), Scene.NodeOf(2), Scene.NodeOf(3), Scene.NodeOf(4) with { Status = new() { State = NodeState.Down } }];
        var asking = AskAsync(nodes, (node, stop) => node.Id.Value switch
        {
            "node-2" => throw new NodeUnreachableException("refused"),
            "node-3" => new TaskCompletionSource<string>().Task.WaitAsync(stop),
            _ => Task.FromResult("value"),
        });
        time.Advance(Limit);
        Assert.Equal(["value", "refused", "it did not respond within 5 seconds", "the node is down"], await asking);
    }

    [Fact]
    public async Task A_large_cluster_is_asked_some_nodes_at_a_time()
    {
        var (calls, response) = (0, new TaskCompletionSource<string>());
        var asking = AskAsync(Enumerable.Range(1, 200).Select(number => Scene.NodeOf(number)), (_, _) =>
        {
            Interlocked.Increment(ref calls);
            return response.Task;
        });
        Assert.Equal(NodeFanOut.MaxParallel, calls);
        response.SetResult("value");
        Assert.Equal(Enumerable.Repeat("value", 200), await asking);
    }

    [Theory]
    [InlineData(200, "[\"value\"]", "value")]
    [InlineData(500, """{"message":"the disk is gone"}""", "the disk is gone")]
    [InlineData(200, "", "its response is not readable: ")]
    [InlineData(502, "<html>Bad Gateway</html>", "its response is not readable: ")]
    public async Task A_bad_response_is_the_problem_of_its_node(int status, string body, string result)
    {
        var response = new NodeResponse(status, "text/plain", Encoding.UTF8.GetBytes(body));
        var results = await AskAsync([Scene.NodeOf(1)], (_, _) => Task.FromResult(response.Read<IReadOnlyList<string>>()[0]));
        Assert.StartsWith(result, Assert.Single(results), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_ends_with_the_first_node_that_says_yes()
    {
        var found = await new NodeFanOut(Limit, time).FindAsync(
            Enumerable.Range(1, 200).Select(number => Scene.NodeOf(number)),
            (node, stop) => node.Id.Value == "node-2" ? Task.FromResult(true) : new TaskCompletionSource<bool>().Task.WaitAsync(stop),
            TestContext.Current.CancellationToken);
        Assert.Equal("node-2", found?.Id.Value);
    }

    private Task<IReadOnlyList<string>> AskAsync(IEnumerable<Node> nodes, Func<Node, CancellationToken, Task<string>> ask) =>
        new NodeFanOut(Limit, time).AskAsync(nodes, ask, (_, problem) => problem, TestContext.Current.CancellationToken);
}
