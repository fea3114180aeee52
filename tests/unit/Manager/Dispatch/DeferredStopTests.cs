using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>The tasks of "web" run on node 1. Node 2 has a client on their network, and node 3 has nothing.</summary>
public sealed class DeferredStopTests
{
    private readonly Scene scene = new(nodes: 3);
    private readonly ServiceId web;
    private readonly TaskId leaving;
    private DispatchScene dispatch;

    public DeferredStopTests()
    {
        foreach (var node in Enumerable.Range(1, 3))
            DispatchScene.Register(scene, node);
        scene.Network("front");
        web = scene.Create(On(1, Scene.Spec("web", 2)));
        scene.Create(On(2, Scene.Spec("client")));
        scene.Settle();
        scene.Obey();
        leaving = scene.Tasks.Single(t => t.Slot == 2).Id;
        dispatch = new(scene);
        dispatch.Synchronize();
    }

    [Fact]
    public void A_stop_waits_for_the_nodes_that_were_given_the_backend_and_for_no_other()
    {
        ScaleDown();
        Assert.False(IsStopped());
        Assert.Null(dispatch[3].Next());
        dispatch[2].Confirm(); // of the table before
        Assert.True(dispatch[2].Next()!.NeedsConfirmation);
        Assert.False(IsStopped());
        dispatch[2].Confirm();
        Assert.True(IsStopped());
    }

    [Fact]
    public void A_stop_waits_for_the_nodes_that_have_the_task_under_the_name_of_its_service()
    {
        scene.Update(web, s => s with { EndpointSpec = new() { Mode = "dnsrr" } });
        scene.Settle();
        dispatch.Synchronize();
        ScaleDown();
        dispatch[2].Next();
        Assert.False(IsStopped());
        dispatch[2].Confirm();
        Assert.True(IsStopped());
    }

    [Fact]
    public void A_stop_waits_for_a_removal_that_began_when_the_task_became_unhealthy()
    {
        scene.Report(scene.State.Tasks[leaving], new() { State = TaskState.Running, Err = "unhealthy" }, rules: 7);
        dispatch[2].Next();
        ScaleDown();
        Assert.False(IsStopped());
        dispatch[2].Confirm();
        Assert.True(IsStopped());
    }

    [Fact]
    public void A_new_backend_needs_no_confirmation()
    {
        scene.Update(web, s => s with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        scene.Settle();
        scene.Obey();
        Assert.False(dispatch[2].Next()!.NeedsConfirmation);
    }

    [Fact]
    public void A_stalled_node_is_not_waited_for_without_end()
    {
        ScaleDown();
        Assert.False(IsStopped());
        Assert.Equal(DeferredStops.MaxWait, dispatch.Dispatch.WakeAt);
        dispatch.Now = DeferredStops.MaxWait - TimeSpan.FromTicks(1);
        Assert.False(IsStopped());
        dispatch.Now = DeferredStops.MaxWait;
        Assert.True(IsStopped());
    }

    [Fact]
    public void A_node_that_is_down_is_not_waited_for()
    {
        ScaleDown();
        Assert.False(IsStopped());
        scene.Do(new SetNodeState(new("node-2"), NodeState.Down, "silent") { At = scene.Now });
        Assert.True(IsStopped());
    }

    [Fact]
    public void A_node_that_reconnects_confirms_the_first_table_of_its_new_session()
    {
        ScaleDown();
        dispatch[2].Next();
        dispatch.Open(new("node-2"));
        dispatch.Dispatch.Stops.Confirm(new("node-2"), 100);
        Assert.False(IsStopped());
        Assert.True(dispatch[2].Next()!.NeedsConfirmation);
        dispatch[2].Confirm();
        Assert.True(IsStopped());
    }

    [Fact]
    public void Its_node_hears_of_its_successor_and_of_its_end_when_the_wait_is_over()
    {
        ScaleDown();
        scene.Create(On(1, Scene.Spec("other")));
        scene.Settle();
        var first = dispatch[1].Next()!;
        Assert.Equal(TaskState.Running, Assert.Single(first.Tasks).Task.DesiredState);
        Assert.NotNull(first.Endpoints);
        Assert.Null(dispatch[1].Next());
        dispatch[2].Next();
        dispatch[2].Confirm();
        Assert.Equal(TaskState.Remove, Assert.Single(dispatch[1].Next()!.Tasks).Task.DesiredState);
    }

    [Fact]
    public void A_new_leader_waits_for_every_node_because_it_does_not_know_their_tables()
    {
        ScaleDown();
        dispatch = new(scene);
        Assert.Equal([TaskState.Running, TaskState.Running], dispatch[1].Next()!.Tasks.Select(t => t.Task.DesiredState));
        foreach (var node in (int[])[2, 3])
        {
            Assert.False(IsStopped());
            dispatch[node].Next();
            dispatch[node].Confirm();
        }

        Assert.True(IsStopped());
    }

    private static ServiceSpec On(int node, ServiceSpec spec) => Scene.On(
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = [$"node.id==node-{node}"] } } }, "front");

    private void ScaleDown()
    {
        scene.Update(web, s => s with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        scene.Settle();
    }

    private bool IsStopped()
    {
        dispatch[1].Next();
        return dispatch[1].DesiredStates[leaving] > TaskState.Running;
    }
}
