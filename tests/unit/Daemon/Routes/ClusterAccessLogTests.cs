using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Routes;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager;

namespace Orchestrator.Tests.Unit.Daemon.Routes;

/// <summary>Node 1 has had requests in the seconds 1 and 3, and node 2 in 2 and 4. Node 3 is unreachable.</summary>
public sealed class ClusterAccessLogTests
{
    private readonly Scene scene = new(nodes: 3);

    public ClusterAccessLogTests() => scene.Create(Sites.Service("web", Sites.Routes("shop.test")));

    [Fact]
    public async Task The_tail_is_that_of_all_nodes_and_a_missing_node_is_named()
    {
        var entries = await Read(new() { Tail = 3 }).ToListAsync(TestContext.Current.CancellationToken);
        Assert.Equal(["host-3 ", "host-2 /2", "host-1 /3", "host-2 /4"], entries.Select(entry => $"{entry.Node} {entry.Path}"));
        Assert.Equal("the access log of this node is missing: it is down", entries[0].Error);
        Assert.Equal(("node-3", "it is down"), (entries[0].NodeId?.Value, entries[0].Problem));
    }

    [Fact]
    public async Task A_follower_gets_the_new_entries_of_each_node_and_no_entry_twice()
    {
        var entries = await Read(new() { Follow = true }).Take(7).ToListAsync(TestContext.Current.CancellationToken);
        Assert.Equal(["", "/1", "/11", "/12", "/2", "/3", "/4"], entries.Select(entry => entry.Path).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_tail_counts_only_the_entries_that_the_reader_may_see()
    {
        var log = new ClusterAccessLog(() => scene.State, ReadLinesAsync, TimeProvider.System) { IsVisible = entry => entry.Path == "/1" };
        var stop = TestContext.Current.CancellationToken;
        Assert.Equal(["", "/1"], (await log.ReadAsync(new() { Tail = 1 }, stop).ToListAsync(stop)).Select(entry => entry.Path));
    }

    private IAsyncEnumerable<AccessLogEntry> Read(AccessLogQuery query) =>
        new ClusterAccessLog(() => scene.State, ReadLinesAsync, TimeProvider.System)
            .ReadAsync(query, TestContext.Current.CancellationToken);

    private static async IAsyncEnumerable<string> ReadLinesAsync(
        ClusterState state, NodeId node, string path, [EnumeratorCancellation] CancellationToken stop)
    {
        var number = node.Value[^1] - '0';
        if (number == 3)
            throw new NodeUnreachableException("it is down");
        int[] seconds = path.Contains("since=", StringComparison.Ordinal) ? [number + 10] : [number, number + 2];
        foreach (var second in seconds)
        {
            var entry = new AccessLogEntry { Time = Scene.Start.AddSeconds(second), Path = $"/{second}", Status = 200 };
            yield return Encoding.UTF8.GetString(ModelJson.Write(entry));
        }

        if (path.Contains("follow=1", StringComparison.Ordinal))
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
    }
}
