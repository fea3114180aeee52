using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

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
        WatchedState Seen(bool reachable) => WatchPlan.Select(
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
        var task = Assert.Single(
            WatchPlan.Between(
                null, WatchPlan.Select(state, new(null, all, null, Brief: true), new("self"), new(new("self"), new("self"), [])))!.Tasks);
        Assert.Equal((First.Id, First.Status.State, ""), (task.Id, task.Status.State, task.Spec.ContainerSpec!.Image));
        Assert.NotEqual("", First.Spec.ContainerSpec!.Image);
    }

    private static WatchedChanges? Between(ClusterState? before, ClusterState now) =>
        WatchPlan.Between(before is null ? null : Select(before), Select(now));

    private static WatchedState Select(ClusterState state) =>
        WatchPlan.Select(state, OfWeb, new("self"), new(new("self"), new("self"), []));
}
