using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class DrainTests
{
    private static readonly NodeId One = new("node-1");
    private static readonly NodeId Two = new("node-2");
    private readonly Scene scene = new(2);

    [Fact]
    public void A_drained_task_stops_when_its_replacement_runs()
    {
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        var replacement = ReplacementFor(old);
        Assert.Equal((One, TaskState.Running), (replacement.NodeId, replacement.DesiredState));
        Assert.Equal(TaskState.Running, Now(old).DesiredState);
        scene.Report(replacement, TaskState.Starting);
        scene.Settle();
        Assert.Equal(TaskState.Running, Now(old).DesiredState);
        scene.Report(replacement, TaskState.Running);
        scene.Settle();
        Assert.Equal((TaskState.Shutdown, TaskState.Running), (Now(old).DesiredState, Now(replacement).DesiredState));
    }

    [Fact]
    public void A_task_that_does_not_serve_yet_stops_at_once()
    {
        scene.Create(Scene.Spec("web", 2));
        scene.Settle();
        var old = scene.Tasks.Single(t => t.NodeId == Two);
        Set(Two, NodeAvailability.Drain);
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
        Assert.Equal(2, scene.Tasks.Count(t => t.NodeId == One && t.DesiredState <= TaskState.Running));
    }

    [Fact]
    public void A_task_that_no_node_takes_serves_half_a_minute_longer_and_its_replacement_says_why()
    {
        var old = Run("node.hostname==host-2");
        Set(Two, NodeAvailability.Drain);
        Assert.StartsWith("no suitable node (", ReplacementFor(old).Status.Err, StringComparison.Ordinal);
        scene.Advance(29.9);
        scene.Settle();
        Assert.Equal(TaskState.Running, Now(old).DesiredState);
        scene.Advance(0.1);
        scene.Settle();
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
        Assert.Single(scene.Tasks, t => t.DesiredState <= TaskState.Running); // it waits for a place
    }

    [Fact]
    public void Where_every_node_is_drained_nobody_is_waited_for()
    {
        var old = Run();
        Set(One, NodeAvailability.Drain);
        Set(Two, NodeAvailability.Drain);
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
    }

    [Fact]
    public void A_replacement_that_keeps_failing_is_waited_for_five_minutes_in_all()
    {
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        for (var seconds = 0; seconds < 299; seconds += 13)
        {
            foreach (var task in scene.Tasks.Where(
                t => t.Replaces is not null && t.Status.State is >= TaskState.Assigned and < TaskState.Running
                    && t.DesiredState == TaskState.Running))
                scene.Report(task, TaskState.Failed);
            scene.Settle();
            Assert.Equal(TaskState.Running, Now(old).DesiredState);
            scene.Advance(13);
            scene.Settle();
        }

        scene.Advance(10);
        scene.Settle();
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
    }

    [Fact]
    public void A_drain_that_is_taken_back_takes_back_what_does_not_run_yet()
    {
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        var replacement = ReplacementFor(old);
        Set(Two, NodeAvailability.Active);
        Assert.Equal((TaskState.Running, TaskState.Shutdown), (Now(old).DesiredState, Now(replacement).DesiredState));
        Assert.Equal(2, scene.Tasks.Count(t => t.DesiredState <= TaskState.Running));
    }

    [Fact]
    public void A_replacement_that_fails_after_the_drain_was_taken_back_has_no_follower()
    {
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        scene.Report(ReplacementFor(old), TaskState.Failed);
        var node = scene.State.Nodes[Two];
        scene.Do(new UpdateNode(node.Id, node.Version.Index, node.Spec) { At = scene.Now });
        Set(Two, NodeAvailability.Active);
        scene.Advance(60);
        scene.Settle();
        Assert.Equal(TaskState.Running, Now(old).DesiredState);
        Assert.Equal(2, scene.Tasks.Count(t => t.DesiredState <= TaskState.Running));
    }

    [Fact]
    public void A_drained_node_that_is_lost_holds_nothing_up()
    {
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        scene.Do(new SetNodeState(Two, NodeState.Down, "gone") { At = scene.Now });
        scene.Settle();
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
        Assert.Equal(2, scene.Tasks.Count(t => t.DesiredState == TaskState.Running && t.NodeId == One));
    }

    [Fact]
    public void A_replacement_whose_node_is_lost_is_followed_at_once()
    {
        scene.Do(new JoinNode(Scene.NodeOf(3)) { At = scene.Now });
        var old = Run();
        Set(Two, NodeAvailability.Drain);
        var replacement = ReplacementFor(old);
        scene.Do(new SetNodeState(replacement.NodeId, NodeState.Down, "gone") { At = scene.Now });
        scene.Settle();
        var next = ReplacementFor(old);
        Assert.NotEqual(replacement.Id, next.Id);
        Assert.Equal(replacement.Replaces!.Until, next.Replaces!.Until);
        scene.Report(next, TaskState.Running);
        scene.Settle();
        Assert.Equal(TaskState.Shutdown, Now(old).DesiredState);
    }

    [Fact]
    public void A_global_task_leaves_a_drained_node_at_once_and_comes_back()
    {
        scene.Create(Scene.Spec("agent") with { Mode = new() { Global = new() } });
        scene.Settle();
        scene.Obey();
        Set(Two, NodeAvailability.Drain);
        scene.Obey();
        scene.Settle();
        Assert.Equal([One], Live());
        Set(Two, NodeAvailability.Active);
        Assert.Equal([One, Two], Live());
    }

    [Fact]
    public void Moving_uses_up_no_attempt()
    {
        var spec = Scene.Spec("web");
        scene.Create(
            spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = new() { MaxAttempts = 1, Delay = TimeSpan.Zero } } });
        scene.Settle();
        scene.Obey();
        for (var move = 0; move < 6; move++)
        {
            var from = scene.Tasks.Single(t => t.DesiredState == TaskState.Running).NodeId;
            Set(from, NodeAvailability.Drain);
            scene.Obey();
            scene.Settle();
            scene.Obey();
            Set(from, NodeAvailability.Active);
        }

        scene.Report(scene.Tasks.Single(t => t.DesiredState == TaskState.Running), TaskState.Failed);
        scene.Settle();
        scene.Obey();
        Assert.Single(scene.Tasks, t => t.DesiredState == TaskState.Running);
    }

    [Fact]
    public void A_paused_node_keeps_what_it_has_and_gets_nothing()
    {
        Run();
        Set(Two, NodeAvailability.Pause);
        scene.Create(Scene.Spec("more", 3));
        scene.Settle();
        Assert.Single(scene.Tasks, t => t.NodeId == Two);
        Assert.Equal(5, scene.Tasks.Count(t => t.DesiredState == TaskState.Running));
    }

    [Theory]
    [InlineData("stop-first", null, false, true)]
    [InlineData(null, "volume", false, true)]
    [InlineData(null, "bind", false, true)]
    [InlineData(null, "bind", true, false)]
    [InlineData(null, "tmpfs", false, false)]
    [InlineData("start-first", "bind", false, false)]
    public void A_task_that_must_not_run_twice_ends_before_the_next_starts(string? order, string? mount, bool readOnly, bool stopsFirst)
    {
        var spec = Scene.Spec("db") with { UpdateConfig = new() { Order = order } };
        var source = mount switch { "bind" => "/srv", "volume" => "data", _ => null };
        var old = RunOne(mount is null
            ? spec
            : VolumeAffinityTests.WithMount(spec, new() { Type = mount, Source = source, Target = "/data", ReadOnly = readOnly }));
        Set(One, NodeAvailability.Drain);
        var next = scene.Tasks.Single(t => t.NodeId == Two);
        scene.Report(next, TaskState.Ready);
        scene.Settle();
        Assert.Equal(
            stopsFirst ? (TaskState.Shutdown, TaskState.Ready) : (TaskState.Running, TaskState.Running),
            (Now(old).DesiredState, next.DesiredState));
        scene.Report(old, TaskState.Shutdown);
        scene.Settle();
        Assert.Equal(TaskState.Running, Now(next).DesiredState);
    }

    [Fact]
    public void A_drained_node_that_falls_silent_may_still_run_its_exclusive_task()
    {
        RunOne(Exclusive);
        Set(One, NodeAvailability.Drain);
        scene.Do(new SetNodeState(One, NodeState.Down, "silent", scene.Now) { At = scene.Now, Rules = 8 });
        scene.Obey(Two);
        scene.Advance(29);
        scene.Settle();
        Assert.Equal(TaskState.Ready, scene.Tasks.Single(t => t.NodeId == Two).DesiredState);
        scene.Advance(1);
        scene.Settle();
        Assert.Equal(TaskState.Running, scene.Tasks.Single(t => t.NodeId == Two).DesiredState);
    }

    [Fact]
    public void An_exclusive_global_task_has_ended_before_it_comes_back()
    {
        var old = RunOne(Exclusive with { Mode = new() { Global = new() } });
        Set(One, NodeAvailability.Drain);
        Set(One, NodeAvailability.Active);
        NextWaitsFor(old);
    }

    [Fact]
    public void An_exclusive_task_has_ended_before_its_slot_is_scaled_up_again()
    {
        var old = RunOne(Exclusive);
        scene.Update(old.ServiceId, spec => spec with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        scene.Settle();
        scene.Update(old.ServiceId, spec => spec with { Mode = Exclusive.Mode });
        scene.Settle();
        NextWaitsFor(old);
    }

    [Theory]
    [InlineData(7, null)]
    [InlineData(8, "stop-first")]
    public void A_deploy_that_only_states_the_order_is_stored(int rules, string? stored)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = "s" };
        foreach (var order in new[] { null, "stop-first" })
        {
            var service = Scene.Spec("s_db") with { Labels = labels, UpdateConfig = new() { Parallelism = 1, Order = order } };
            var deploy = new DeployStack("s", new() { Services = [service] }, [], [new("db")]) { At = scene.Now, Rules = rules };
            Assert.Null(scene.Do(deploy).Outcome.Refusal);
        }

        Assert.Equal(stored, scene.State.Services.Values.Single().Spec.UpdateConfig!.Order);
    }

    private static ServiceSpec Exclusive => Scene.Spec("db") with { UpdateConfig = new() { Order = "stop-first" } };

    private void NextWaitsFor(ServiceTask old)
    {
        var next = scene.Tasks.Single(t => t.NodeId == One && t.Id != old.Id);
        Assert.Equal(TaskState.Ready, next.DesiredState);
        scene.Report(old, TaskState.Shutdown);
        scene.Settle();
        Assert.Equal(TaskState.Running, Now(next).DesiredState);
    }

    /// <summary>The service's running task on node 1.</summary>
    private ServiceTask RunOne(ServiceSpec spec)
    {
        scene.Create(spec);
        scene.Settle();
        scene.Obey();
        scene.Advance(1);
        return scene.Tasks.Single(t => t.NodeId == One);
    }

    /// <summary>Two tasks, one on each node or both where they may; the one on node 2.</summary>
    private ServiceTask Run(string? constraint = null)
    {
        var spec = Scene.Spec("web", constraint is null ? 2ul : 1);
        scene.Create(
            spec with
            {
                TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = constraint is null ? [] : [constraint] } },
            });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        return scene.Tasks.Single(t => t.NodeId == Two);
    }

    private void Set(NodeId id, NodeAvailability availability)
    {
        var node = scene.State.Nodes[id];
        scene.Do(new UpdateNode(id, node.Version.Index, node.Spec with { Availability = availability }) { At = scene.Now });
        scene.Settle();
    }

    private ServiceTask ReplacementFor(ServiceTask old) =>
        scene.Tasks.Single(t => t.Replaces?.TaskId == old.Id && t.DesiredState <= TaskState.Running);

    private ServiceTask Now(ServiceTask task) => scene.State.Tasks[task.Id];

    private IEnumerable<NodeId> Live() => scene.Tasks.Where(t => t.DesiredState <= TaskState.Running).Select(t => t.NodeId).Order();
}
