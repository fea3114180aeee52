using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>A small service beside a large one: readers of the small one do not read the tasks of the other.</summary>
public sealed class IndexedReaderTests
{
    private const int Many = 2000;
    private static readonly Service Small = Cluster.Service("s1", "web", 2, "stack=shop");
    private static readonly Service Large = Cluster.Service("s2", "big", Many);

    private static readonly ClusterState Unread = Cluster.State(
        [Small, Large],
        [
            Cluster.Task("w1", Small, 1) with { NodeId = new("other") }, Cluster.Task("w2", Small, 2, TaskState.Failed),
            .. Enumerable.Range(1, Many).Select(slot => Cluster.Task($"b{slot}", Large, slot)),
        ]) with { Nodes = ClusterState.Empty.Nodes.SetItem(new("other"), Scene.NodeOf(1) with { Id = new("other") }) };

    private readonly Counter reads = new();

    private ClusterState State => Unread with { Tasks = Unread.Tasks with { Reads = reads } };

    [Theory]
    [InlineData("""/tasks?filters={"service":["web"]}""", 2)]
    [InlineData("""/tasks?filters={"label":["stack=shop"]}""", 2)]
    [InlineData("""/tasks?filters={"name":["web.2"]}""", 1)]
    [InlineData("""/tasks?filters={"id":["w","w1"]}""", 2)]
    [InlineData("""/tasks?filters={"node":["host-1"]}""", 1)]
    [InlineData("""/tasks?filters={"node":["self"],"service":["web"]}""", 1)]
    [InlineData("/services?status=true", 2)]
    public async Task A_list_reads_only_the_tasks_that_it_concerns(string path, int length)
    {
        var node = new FakeNode { Current = Unread };
        node.Problems.Report(); // a manager's finder has followed the state
        node.Current = State;
        Assert.Equal(length, (await node.SendAsync("GET", path)).Json.GetArrayLength());
        Assert.InRange(reads.Value, 0, 10);
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("web.1")]
    [InlineData("web.1.w1")]
    public void A_task_is_found_by_its_index(string reference)
    {
        Assert.Equal("w1", ClusterLookup.Task(State, reference).Id.Value);
        Assert.Equal("w1", TaskContainers.TryFind(State, reference, TaskNaming.Any)?.Id.Value);
        Assert.InRange(reads.Value, 0, 10);
    }

    [Fact]
    public void Metrics_and_needed_images_read_no_task()
    {
        ManagerMetrics.Cluster(new(), State, new());
        Assert.Equal(["hello"], ServiceImages.Collect(State));
        Assert.Equal(0, reads.Value);
    }

    [Fact]
    public void A_watch_of_everything_reads_only_the_slot_that_changed()
    {
        var (before, filters) = (State, new WatchFilters(ApiFilters.None, ApiFilters.None, ApiFilters.None));
        var after = before with { Tasks = before.Tasks.SetItems([Cluster.Task("b7", Large, 7, TaskState.Complete)]) };
        var view = new ManagersView(new("self"), null, []);
        var line = WatchPlan.Between(new(before, filters, view.Self, view), new(after, filters, view.Self, view))!;
        Assert.Equal("b7", Assert.Single(line.Tasks).Id.Value);
        Assert.Equal(Many - 1u, Assert.Single(line.Services).ServiceStatus!.RunningTasks);
        Assert.InRange(reads.Value, 0, 10);
    }

    [Fact]
    public void Tasks_on_a_node_that_is_down_do_not_count_and_only_they_are_read()
    {
        var node = Unread.Nodes[new("other")];
        var statuses = new ServiceStatuses(
            State with { Nodes = Unread.Nodes.SetItem(node.Id, node with { Status = new() { State = NodeState.Down } }) });
        Assert.Equal((0ul, (ulong)Many), (statuses.For(Small).RunningTasks, statuses.For(Large).RunningTasks));
        Assert.Equal(1, reads.Value);
    }

    [Fact]
    public async Task A_long_list_is_sent_while_it_is_written_and_a_short_one_has_a_length()
    {
        var node = new FakeNode { Current = State };
        var (all, few) = (await node.SendAsync("GET", "/tasks"), await node.SendAsync("GET", "/services"));
        Assert.Equal((Many + 2, null), (all.Json.GetArrayLength(), all.Headers.ContentLength));
        Assert.Equal(few.Bytes.Length, few.Headers.ContentLength);
    }

    [Fact]
    public async Task A_long_line_of_a_watch_has_the_text_of_a_short_one()
    {
        var router = ApiCall.Router();
        var view = new ManagersView(new("self"), null, []);
        var line = WatchPlan.First(new(State, new(ApiFilters.None, ApiFilters.None, ApiFilters.None), view.Self, view))
            with { Gone = ["x"] };
        router.Map("GET", "/line", Permission.Admin,
            async r => await (await r.LinesAsync()).StreamAsync(json => WatchApi.WriteAsync(json, line), r.Stop));
        var call = await ApiCall.SendAsync(router, "GET", "/line");
        Assert.Equal(ResponseJson.Write(line, ApiVersion.Newest), call.Bytes[..^2]);
        Assert.Equal(call.Text.Length - 1, call.Text.IndexOf('\n', StringComparison.Ordinal));
    }
}
