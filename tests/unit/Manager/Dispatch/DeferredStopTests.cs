using Orchestrator.Manager.Dispatch;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class DeferredStopTests
{
    private static readonly NodeId Node = new("node-1");
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(100);
    private readonly Scene scene = new();
    private readonly ServiceId web;
    private readonly SentState sent;

    public DeferredStopTests()
    {
        scene.Network("front");
        web = scene.Create(Scene.On(Scene.Spec("web", 2), "front"));
        scene.Settle();
        scene.Obey();
        (_, sent) = AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", SentState.Nothing, DeregistrationPlan.None);
    }

    /// <summary>Another node that has heard of this state and says nothing more.</summary>
    private static List<NodeProgress> Others(ulong heard) => [new(new("node-2"), heard)];

    private void ScaleDown()
    {
        scene.Update(web, s => s with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        scene.Settle();
    }

    [Fact]
    public void A_task_that_is_to_stop_waits_until_the_other_nodes_have_heard_of_it()
    {
        Assert.Empty(DeregistrationPlan.Leaving(scene.State, Node, sent));
        var before = scene.State.Index;
        ScaleDown();
        var leaving = DeregistrationPlan.Leaving(scene.State, Node, sent);
        var task = Assert.Single(leaving);
        Assert.Equal(2, task.Slot);

        var held = DeregistrationPlan.None.Next(leaving, Others(before), Start);
        Assert.True(held.Holds(task.Id));
        Assert.False(held.IsOver(Others(task.Version.Index - 1), Start));
        Assert.True(held.IsOver(Others(task.Version.Index), Start));
        Assert.Same(DeregistrationPlan.None, held.Next(leaving, Others(task.Version.Index), Start));
    }

    [Fact]
    public void A_stalled_node_is_not_waited_for_without_end()
    {
        ScaleDown();
        var leaving = DeregistrationPlan.Leaving(scene.State, Node, sent);
        var held = DeregistrationPlan.None.Next(leaving, Others(0), Start);
        Assert.Equal(Start + DeregistrationPlan.MaxWait, held.Until);
        held = held.Next(leaving, Others(0), Start + (DeregistrationPlan.MaxWait / 2));
        Assert.Equal(Start + DeregistrationPlan.MaxWait, held.Until);
        Assert.Same(DeregistrationPlan.None, held.Next(leaving, Others(0), held.Until));
    }

    [Fact]
    public void Its_node_hears_of_its_successor_and_of_its_end_when_the_wait_is_over()
    {
        ScaleDown();
        scene.Create(Scene.On(Scene.Spec("other"), "front"));
        scene.Settle();
        var held = DeregistrationPlan.None.Next(DeregistrationPlan.Leaving(scene.State, Node, sent), Others(0), Start);
        var (first, after) = AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", sent, held);
        Assert.Equal(TaskState.Running, Assert.Single(first!.Tasks).Task.DesiredState);
        Assert.NotNull(first.Endpoints);
        Assert.Null(AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", after, held).Message);
        var (second, _) = AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", after, DeregistrationPlan.None);
        Assert.Equal(TaskState.Remove, Assert.Single(second!.Tasks).Task.DesiredState);
    }

    [Fact]
    public void A_new_leader_does_not_send_the_stop_sooner()
    {
        ScaleDown();
        var leaving = Assert.Single(DeregistrationPlan.Leaving(scene.State, Node, SentState.Nothing));
        var held = DeregistrationPlan.None.Next([leaving], Others(0), Start);
        var (first, after) = AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", SentState.Nothing, held);
        Assert.Equal([TaskState.Running, TaskState.Running], first!.Tasks.Select(t => t.Task.DesiredState));
        Assert.Equal(leaving.Id, Assert.Single(DeregistrationPlan.Leaving(scene.State, Node, after)).Id);
        var (second, _) = AssignmentPlan.Plan(EndpointMap.Build(scene.State), Node, "s", after, DeregistrationPlan.None);
        Assert.Equal(TaskState.Remove, Assert.Single(second!.Tasks).Task.DesiredState);
    }

    [Fact]
    public void A_node_has_heard_of_a_state_when_the_last_table_before_it_is_in_force()
    {
        var progress = new EndpointProgress();
        Assert.True(progress.Sent(10, sequence: null));
        Assert.Equal(10ul, progress.Index);
        Assert.False(progress.Sent(11, sequence: 3));
        Assert.False(progress.Sent(12, sequence: 4));
        Assert.False(progress.Sent(13, sequence: null)); // nothing new, and the table before it is still under way
        Assert.Equal(10ul, progress.Index);
        Assert.False(progress.Applied(2));
        Assert.True(progress.Applied(3));
        Assert.Equal(11ul, progress.Index);
        Assert.True(progress.Applied(5));
        Assert.Equal(13ul, progress.Index);
        Assert.False(progress.Applied(5));
    }
}
