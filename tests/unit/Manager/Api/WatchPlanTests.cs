using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class WatchPlanTests
{
    private static readonly Service Web = Cluster.Service("web", "web", 2);
    private static readonly Service Other = Cluster.Service("other", "other");
    private static readonly ServiceTask First = Cluster.Task("t1", Web, 1, TaskState.Preparing);
    private static readonly ServiceTask Second = Cluster.Task("t2", Web, 2);

    private static readonly WatchFilters OfWeb = new(
        ApiFilters.Parse("""{"id":["web"]}""", "id"), ApiFilters.Parse("""{"service":["web"]}""", "service"), Nodes: null);

    [Fact]
    public void The_first_line_holds_everything_that_matches()
    {
        var changes = Between(null, Cluster.State([Web, Other], [First, Second, Cluster.Task("t3", Other, 1)]));
        Assert.Equal(["web"], changes!.Services.Select(s => s.Spec.Name));
        Assert.Equal(["t1", "t2"], changes.Tasks.Select(t => t.Id.Value).Order());
        Assert.Equal(1u, changes.Services[0].ServiceStatus!.RunningTasks);
        Assert.NotNull(Between(null, Cluster.State())); // an empty one says that there is nothing
    }

    [Fact]
    public void A_later_line_holds_what_changed_and_the_service_whose_counts_changed()
    {
        var before = Cluster.State([Web], [First, Second]);
        var running = First with { Status = First.Status with { State = TaskState.Running } };
        var changes = Between(before, Cluster.State([Web], [running, Second]));
        Assert.Equal(["t1"], changes!.Tasks.Select(t => t.Id.Value));
        Assert.Equal(2u, Assert.Single(changes.Services).ServiceStatus!.RunningTasks);
        Assert.Empty(changes.Gone);
    }

    [Fact]
    public void A_removed_or_no_longer_matching_object_is_gone_and_no_change_sends_no_line()
    {
        var before = Cluster.State([Web, Other], [First, Second]);
        Assert.Equal(["t2"], Between(before, Cluster.State([Web, Other], [First]))!.Gone);
        Assert.Null(Between(before, Cluster.State([Web], [First, Second])));
    }

    [Fact]
    public void A_task_is_sent_again_when_only_its_next_attempt_has_changed()
    {
        var failed = First with { Status = new() { State = TaskState.Failed } };
        var before = Cluster.State([Web], [failed]);
        Assert.NotNull(Assert.Single(Between(null, before)!.Tasks).Status.NextAttempt);
        var next = Cluster.Task("t9", Web, 1, TaskState.Preparing) with { CreatedAt = DateTimeOffset.UnixEpoch };
        var changes = Between(before, Cluster.State([Web], [failed, next]));
        Assert.Null(Assert.Single(changes!.Tasks, t => t.Id == failed.Id).Status.NextAttempt);
    }

    [Fact]
    public void A_manager_is_sent_again_when_only_its_gossip_status_has_changed()
    {
        var node = new Node { Id = new("m"), Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = "10.0.0.1:2377" } };
        var state = ClusterState.Empty with { Nodes = ClusterState.Empty.Nodes.SetItem(node.Id, node) };
        WatchedState Seen(bool reachable) => new(
            state, new(null, null, ApiFilters.None), new("self"),
            new(new("self"), new("self"), [new(new(1), node.Id, Votes: true, reachable)]));
        Assert.Null(WatchPlan.Between(Seen(true), Seen(true)));
        var changes = WatchPlan.Between(Seen(true), Seen(false));
        Assert.Equal(Reachability.Unreachable, Assert.Single(changes!.Nodes).ManagerStatus!.Reachability);
    }

    [Fact]
    public void A_brief_response_leaves_out_a_task_s_spec()
    {
        var all = ApiFilters.None;
        var state = Cluster.State([Web], [First]);
        var task = Assert.Single(WatchPlan.First(Select(state, new(null, all, null, Brief: true))).Tasks);
        Assert.Equal((First.Id, First.Status.State, ""), (task.Id, task.Status.State, task.Spec.ContainerSpec!.Image));
        Assert.NotEqual("", First.Spec.ContainerSpec!.Image);
    }

    [Fact]
    public void Only_nodes_with_a_condition_are_sent_to_a_client_that_asks_for_those()
    {
        var filters = new WatchFilters(null, null, ApiFilters.None) { NeedsConditions = true };
        var healthy = new Scene(nodes: 3).State;
        var node = healthy.Nodes[new("node-2")];
        var full = node with { Status = node.Status with { Conditions = [new() { Type = "DiskPressure", Message = "full" }] } };
        var ill = healthy with { Nodes = healthy.Nodes.SetItem(node.Id, full) };
        Assert.Empty(WatchPlan.First(Select(healthy, filters)).Nodes);
        Assert.Equal([full], WatchPlan.First(Select(ill, filters)).Nodes);
        Assert.Equal([full], WatchPlan.Between(Select(healthy, filters), Select(ill, filters))!.Nodes);
        Assert.Equal(["node-2"], WatchPlan.Between(Select(ill, filters), Select(healthy, filters))!.Gone);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"service":["web"],"_up-to-date":["true"]}""")]
    [InlineData("""{"node":["host-2"],"desired-state":["running"]}""")]
    [InlineData("""{"label":["tier=front"]}""")]
    [InlineData("""{"name":["web.1"]}""")]
    public void A_client_that_applies_every_line_knows_what_a_new_client_gets(string tasks)
    {
        var filters = new WatchFilters(ApiFilters.None, ApiFilters.Parse(tasks, TaskFilter.Known), ApiFilters.None);
        var scene = new Scene(nodes: 3);
        var seen = Select(scene.State, filters);
        var known = Texts(WatchPlan.First(seen));
        var web = default(ServiceId);
        Action[] steps =
        [
            () => web = scene.Create(Scene.Spec("web", 4)),
            () => scene.Create(Scene.Spec("db", 2)),
            () => scene.Obey(),
            () => scene.Report(scene.Tasks.First(t => t.ServiceId == web), TaskState.Failed),
            () => scene.Update(web, spec => spec with { Labels = new Dictionary<string, string> { ["tier"] = "front" } }),
            () => scene.Update(web, spec => Scene.WithImage(spec, "web:2")),
            () => scene.Obey(),
            () => scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "lost") { At = scene.Now }),
            () => scene.Do(new RemoveNode(new("node-2"), Force: true) { At = scene.Now }),
            () => scene.Do(new RemoveService(web) { At = scene.Now }),
            () => scene.Create(Scene.Spec("web", 2)),
            () => scene.Obey(),
        ];
        foreach (var step in steps.SelectMany(step => new[] { step, () => scene.Settle() }))
        {
            scene.Advance(3);
            step();
            var now = Select(scene.State, filters);
            var line = WatchPlan.Between(seen, now) ?? new();
            Assert.All(line.Gone, id => Assert.True(known.Remove(id)));
            foreach (var (id, text) in Texts(line))
                known[id] = text;
            Assert.Equal(Texts(WatchPlan.First(seen = now)), known);
        }

        // A network's details in a task are not watched, and these tasks have none.
        static Dictionary<string, string> Texts(WatchedChanges line) => line.Services.Select(s => (s.Id.Value, ModelJson.Digest(s)))
            .Concat(line.Tasks.Select(t => (t.Id.Value, ModelJson.Digest(t))))
            .Concat(line.Nodes.Select(n => (n.Id.Value, ModelJson.Digest(n))))
            .ToDictionary();
    }

    private static WatchedChanges? Between(ClusterState? before, ClusterState now) =>
        before is null ? WatchPlan.First(Select(now, OfWeb)) : WatchPlan.Between(Select(before, OfWeb), Select(now, OfWeb));

    private static WatchedState Select(ClusterState state, WatchFilters filters) =>
        new(state, filters, new("self"), new(new("self"), new("self"), []));
}
