using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Orchestration;
using static Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling.AutoscaleScene;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

/// <summary>Autoscaling together with updates, slow starts, readiness checks and dependencies.</summary>
public sealed class IdleReplicaTests
{
    private static readonly AutoscaleConfig ToZero = new() { Min = 0, Max = 1 };

    [Fact]
    public void A_new_version_at_zero_is_started_once_and_its_update_ends_when_it_has_served()
    {
        var scene = AtZero();
        scene.Web.IsSlow = true;
        scene.Web.Send(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal((UpdateState.Updating, 1), (scene.Web.State, scene.Replicas));
        Assert.Equal((1, UpdateState.Updating), (scene.Pass(3 * Cooldown), scene.Web.State));
        scene.Web.IsSlow = false;
        Assert.Equal((1, UpdateState.Updating), (scene.Pass(4), scene.Web.State));
        Assert.Equal((1, UpdateState.Completed, "web:2"), (scene.Pass(4), scene.Web.State, scene.Web.Images));
        Assert.Equal(0, scene.Pass(Cooldown));
    }

    [Theory]
    [InlineData("crashing", "rollback", UpdateState.RollbackCompleted, "web:1")]
    [InlineData("missing", "rollback", UpdateState.RollbackCompleted, "web:1")]
    [InlineData("crashing", "pause", UpdateState.Paused, "crashing")]
    public void A_broken_version_at_zero_fails_its_update(string image, string action, UpdateState state, string stored)
    {
        var scene = AtZero();
        scene.Web.Send(spec => Scene.WithImage(spec, image) with { UpdateConfig = new() { FailureAction = action } });
        scene.Pass(40);
        Assert.Equal((state, stored), (scene.Web.State, scene.Web.Service.Spec.TaskTemplate.ContainerSpec!.Image));
    }

    [Fact]
    public void A_version_at_zero_that_finds_no_node_is_not_proved()
    {
        var scene = AtZero();
        var nowhere = new Placement { Constraints = ["node.id==typo"] };
        scene.Web.Send(spec => spec with { TaskTemplate = spec.TaskTemplate with { Placement = nowhere } });
        scene.Pass(40);
        Assert.StartsWith("update waits for a node for web.1", scene.Web.Service.UpdateStatus!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Neither_a_label_nor_a_paused_update_nor_a_service_that_was_scaled_to_zero_starts_a_task()
    {
        var scene = AtZero();
        scene.Web.Send(spec => spec with { Labels = new Dictionary<string, string> { ["team"] = "shop" } });
        scene.Web.Control(UpdateAction.Pause);
        scene.Web.Send(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal(0, scene.Pass(2));
        scene.Web.Control(UpdateAction.Resume);
        Assert.Equal((1, UpdateState.Completed), (scene.Pass(10), scene.Web.State));

        scene.Configure(null);
        scene.Web.Scale(0);
        scene.Web.Deploy("web:3");
        Assert.Equal((null, 0), (scene.Web.State, scene.Web.Scene.Tasks.Count));
    }

    [Theory]
    [InlineData(2, UpdateState.Completed)]
    [InlineData(3, UpdateState.Paused)]
    public void A_new_service_is_started_at_any_count_and_may_fail_twice(int failures, UpdateState state)
    {
        var web = new DeployScene();
        var spec = Scene.Spec("web", 0) with { Orch = new() { Autoscale = ToZero } };
        Assert.Null(web.Do(new CreateService(new("web"), spec) { At = web.Scene.Now }));
        for (var i = 0; i < 60; i++)
        {
            web.Pass(1);
            if (web.Serving is [var task] && failures-- > 0)
                web.Report(task, TaskState.Failed);
        }

        Assert.Equal(state, web.Scene.State.Services[new("web")].UpdateStatus!.State);
    }

    [Fact]
    public void The_cooldown_begins_when_the_task_serves()
    {
        var scene = AtZero();
        (scene.Web.IsSlow, scene.Requests) = (true, 0);
        scene.Pass(1);
        scene.Requests = null;
        Assert.Equal(1, scene.Pass(3 * Cooldown));
        scene.Web.IsSlow = false;
        Assert.Equal((1, 0), (scene.Pass(Cooldown - 1), scene.Pass(8)));
    }

    [Fact]
    public void A_dependency_at_zero_is_started_before_its_dependent_and_is_kept_while_that_has_tasks()
    {
        var scene = AtZero();
        var needs = new ServiceDependency { Service = "web", Condition = DependencyCondition.Healthy };
        var front = scene.Web.Scene.Create(Scene.Spec("front") with { Orch = new() { DependsOn = [needs] } });
        scene.Web.Pass(5);
        Assert.Empty(scene.Web.Serving);
        Assert.Equal((1, 2), (scene.Pass(3 * Cooldown), scene.Web.Serving.Count));
        Assert.Equal("service front depends on it", scene.Status.Decisions[^1].Reason);
        scene.Web.Do(new RemoveService(front) { At = scene.Web.Scene.Now });
        Assert.Equal(0, scene.Pass(Cooldown + 8));
    }

    [Theory]
    [InlineData(1, 900, 2)]
    [InlineData(2, 0, 2)]
    public void A_task_that_is_no_longer_ready_counts_as_load(ulong replicas, int cpu, int expected)
    {
        var scene = new AutoscaleScene(new() { Max = 2, Cpu = 50 }, replicas) { Cpu = _ => cpu };
        foreach (var task in scene.Web.Serving)
            scene.Web.Scene.Report(task, new() { State = TaskState.Running, NotReady = true, Err = "not ready" }, ApplyRules.Newest);
        Assert.Equal(expected, scene.Pass(2 * Cooldown));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_idle_replica_goes_first(bool hasRequest)
    {
        var scene = new AutoscaleScene(new() { Max = 2, Cpu = 70 }, replicas: 2) { Requests = 0 };
        var busy = scene.Web.Serving[1];
        if (hasRequest)
            scene.BusyBackend = busy.NetworksAttachments[0].Addresses[0].Split('/')[0];
        else
            scene.Cpu = task => task.Id == busy.Id ? 400 : 5;
        Assert.Equal((1, busy.Id), (scene.Pass(2 * Cooldown), Assert.Single(scene.Web.Serving).Id));
    }

    private static AutoscaleScene AtZero()
    {
        var scene = new AutoscaleScene(ToZero);
        Assert.Equal(0, scene.Pass(2 * Cooldown));
        return scene;
    }
}
