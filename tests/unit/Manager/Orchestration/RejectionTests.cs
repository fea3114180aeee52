using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>
/// Nodes that reject the tasks of an image, at once and for ever: the restart policy holds for every kind of service and in every change of
/// it.
/// </summary>
public sealed class RejectionTests
{
    private readonly Scene scene = new(2);
    private readonly HashSet<TaskId> rejected = [];
    private readonly HashSet<NodeId> refusing = [];

    public static TheoryData<string, int> Modes =>
        new() { { "replicated", 1 }, { "global", 2 }, { "replicated job", 1 }, { "global job", 2 } };

    [Theory]
    [MemberData(nameof(Modes))]
    public void A_rejected_task_is_tried_again_every_five_seconds_whatever_its_service_is(string mode, int slots)
    {
        scene.Create(Bad(mode, null));
        Pass(60);
        Assert.InRange(rejected.Count, 11 * slots, 13 * slots);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Attempts_are_used_up_by_rejections(string mode, int slots)
    {
        scene.Create(Bad(mode, new() { MaxAttempts = 3, Delay = TimeSpan.FromSeconds(2) }));
        Pass(120);
        Assert.Equal(4 * slots, rejected.Count);
        Assert.DoesNotContain(scene.Tasks, t => t.DesiredState <= TaskState.Running);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void A_task_that_found_its_addresses_taken_uses_up_no_attempt(string mode, int slots)
    {
        scene.Create(Bad(mode, new() { Condition = RestartCondition.None }));
        for (var round = 0; round < 8; round++)
        {
            scene.Settle();
            var assigned = scene.Tasks.Where(t => t.Status.State == TaskState.Assigned).ToList();
            Assert.Equal(slots, assigned.Count);
            assigned.ForEach(task => scene.Report(task, new() { State = TaskState.Rejected, RangeTaken = true }, rules: 7));
            scene.Advance(5);
        }

        Pass(60);
        Assert.Equal(slots, rejected.Count); // for another reason, and so for good
    }

    [Fact]
    public void Without_a_delay_a_rejected_task_is_tried_again_after_a_second()
    {
        scene.Create(Bad("replicated", new() { Delay = TimeSpan.Zero }));
        Pass(30);
        Assert.InRange(rejected.Count, 20, 31);
    }

    [Fact]
    public void The_state_does_not_grow_with_the_attempts()
    {
        scene.Create(Bad("replicated", new() { Delay = TimeSpan.Zero }));
        Pass(600);
        Assert.InRange(rejected.Count, 400, 601);
        Assert.Equal(5, scene.Tasks.Count);
    }

    [Theory]
    [InlineData("stop-first", "continue", RestartCondition.Any, UpdateState.Updating, 11, 13)]
    [InlineData("start-first", "continue", RestartCondition.Any, UpdateState.Updating, 11, 13)]
    [InlineData("start-first", "continue", RestartCondition.None, UpdateState.Completed, 1, 1)]
    [InlineData("stop-first", "continue", RestartCondition.None, UpdateState.Completed, 1, 1)]
    [InlineData("stop-first", "pause", RestartCondition.Any, UpdateState.Paused, 3, 3)]
    [InlineData("start-first", "rollback", RestartCondition.Any, UpdateState.RollbackCompleted, 3, 3)]
    public void An_update_that_fails_tries_no_oftener_than_the_policy_says(
        string order, string onFailure, RestartCondition condition, UpdateState state, int min, int max)
    {
        var good = Scene.Spec("web") with { UpdateConfig = new() { Order = order, FailureAction = onFailure } };
        var id = scene.Create(good with { TaskTemplate = good.TaskTemplate with { RestartPolicy = new() { Condition = condition } } });
        Pass(10);
        Assert.Null(scene.Update(id, s => Scene.WithImage(s, "bad:1")).Refusal);
        Pass(0);
        Assert.NotEmpty(rejected);
        Pass(60);
        Assert.Equal(state, scene.State.Services[id].UpdateStatus!.State);
        Assert.InRange(rejected.Count, min, max);
        Assert.Single(scene.Tasks, t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running });
    }

    [Theory]
    [InlineData(2)]
    [InlineData(7)] // more than a slot's history is long
    public void A_drained_nodes_task_whose_replacement_is_rejected_for_good_leaves_at_the_timeout(int attempts)
    {
        var spec = Scene.Spec("web");
        scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = new() { MaxAttempts = (ulong)attempts } } });
        Pass(10);
        var old = Assert.Single(scene.Tasks);
        refusing.UnionWith(scene.State.Nodes.Keys.Where(n => n != old.NodeId));
        Set(old.NodeId, NodeAvailability.Drain);
        Pass(120);
        Assert.Equal(attempts + 1, rejected.Count);
        Assert.Equal(TaskState.Running, scene.State.Tasks[old.Id].DesiredState);
        Pass(240);
        Assert.Equal(attempts + 1, rejected.Count);
        Assert.DoesNotContain(scene.Tasks, t => t.DesiredState <= TaskState.Running);
    }

    [Fact]
    public void A_second_drain_does_not_remember_the_failures_of_the_first()
    {
        var spec = Scene.Spec("web");
        scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = new() { MaxAttempts = 1 } } });
        Pass(10);
        var old = Assert.Single(scene.Tasks);
        refusing.UnionWith(scene.State.Nodes.Keys.Where(n => n != old.NodeId));
        Set(old.NodeId, NodeAvailability.Drain);
        Pass(60);
        Set(old.NodeId, NodeAvailability.Active);
        refusing.Clear();
        Pass(3600, step: 5);
        Assert.Equal(TaskState.Running, scene.State.Tasks[old.Id].DesiredState);
        Set(old.NodeId, NodeAvailability.Drain);
        Pass(10);
        Assert.Equal(TaskState.Shutdown, scene.State.Tasks[old.Id].DesiredState);
        Assert.Single(scene.Tasks, t => t.Status.State == TaskState.Running && t.NodeId != old.NodeId);
    }

    private void Set(NodeId id, NodeAvailability availability)
    {
        var node = scene.State.Nodes[id];
        Assert.Null(
            scene.Do(
                new UpdateNode(id, node.Version.Index, node.Spec with { Availability = availability }) { At = scene.Now }).Outcome.Refusal);
    }

    private static ServiceSpec Bad(string mode, RestartPolicy? policy)
    {
        var spec = Scene.WithImage(Scene.Spec("web"), "bad:1");
        return spec with
        {
            Mode = mode switch
            {
                "global" => new() { Global = new() },
                "replicated job" => new() { ReplicatedJob = new() { MaxConcurrent = 1, TotalCompletions = 1 } },
                "global job" => new() { GlobalJob = new() },
                _ => spec.Mode,
            },
            TaskTemplate = spec.TaskTemplate with { RestartPolicy = policy },
        };
    }

    /// <summary>Lets time pass in steps of a quarter of a second; nodes act at each.</summary>
    private void Pass(double seconds, double step = 0.25)
    {
        var end = scene.Now.AddSeconds(seconds);
        while (true)
        {
            scene.Settle();
            var refused = scene.Tasks
                .Where(t => t.Status.State == TaskState.Assigned && t.DesiredState <= TaskState.Running && IsRefused(t)).ToList();
            foreach (var task in refused)
            {
                rejected.Add(task.Id);
                scene.Report(task, TaskState.Rejected);
            }

            scene.Obey();
            scene.Settle();
            if (scene.Now >= end)
                return;
            scene.Advance(step);
        }
    }

    private bool IsRefused(ServiceTask task) => task.Spec.ContainerSpec!.Image == "bad:1" || refusing.Contains(task.NodeId);
}
