using Orchestrator.Manager.Api;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

/// <summary>The count stands beside the spec.</summary>
public sealed class ScaledCountTests
{
    private static readonly AutoscaleConfig Config = new() { Max = 20, Requests = 10 };

    private readonly AutoscaleScene scene = new(Config, replicas: 2) { Requests = 50 };

    [Fact]
    public void A_decision_changes_nothing_but_the_status()
    {
        var before = scene.Web.Service;
        Assert.Equal(5, scene.Pass(4));
        var after = scene.Web.Service;
        Assert.Equal(before, after with { AutoscaleStatus = before.AutoscaleStatus });
        var counts = new ServiceStatuses(scene.Web.Scene.State).For(after);
        Assert.Equal((5UL, 5UL), (counts.RunningTasks, counts.DesiredTasks));
    }

    [Fact]
    public void An_update_and_its_rollback_keep_the_count()
    {
        scene.Pass(4);
        scene.Web.Send(spec => Scene.WithImage(spec, "web:2"));
        scene.Pass(40);
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2 web:2 web:2"), (scene.Web.State, scene.Web.Images));
        scene.Web.RollBack();
        scene.Pass(40);
        Assert.Equal((UpdateState.RollbackCompleted, "web:1 web:1 web:1 web:1 web:1"), (scene.Web.State, scene.Web.Images));
        Assert.Single(scene.Written);
    }

    [Fact]
    public void During_a_canary_the_count_rises_with_the_old_version_and_does_not_fall()
    {
        scene.Requests = 20;
        scene.Web.Send(spec => Scene.WithImage(spec, "web:2") with { Orch = spec.Orch! with { Canary = new() { Replicas = 1 } } });
        scene.Pass(10);
        scene.Requests = 40;
        scene.Pass(5);
        scene.Requests = 5;
        scene.Pass(2 * AutoscaleScene.Cooldown);
        Assert.Equal("web:2 web:1 web:1 web:1", scene.Web.Images);
        Assert.Null(scene.Web.Control(UpdateAction.Promote));
        scene.Pass(40);
        Assert.Equal((UpdateState.Completed, "web:2"), (scene.Web.State, scene.Web.Images));
    }

    [Fact]
    public void A_paused_update_keeps_one_task_of_the_version_that_works()
    {
        scene.Configure(Config with { Min = 0, Cooldown = TimeSpan.FromSeconds(5) });
        scene.Requests = null;
        scene.Web.Send(spec => Scene.WithImage(spec, "missing"));
        Assert.Equal(1, scene.Pass(40));
        Assert.Equal((UpdateState.Paused, "web:1"), (scene.Web.State, scene.Web.Images));

        scene.Configure(Config with { Min = 2 });
        scene.Pass(10);
        Assert.Equal((UpdateState.Paused, "web:1 web:1"), (scene.Web.State, scene.Web.Images));
    }

    [Fact]
    public void A_new_range_moves_the_count_only_as_far_as_it_must()
    {
        scene.Pass(4);
        scene.Configure(Config with { Min = 3, Max = 8 });
        Assert.Equal(5, scene.Replicas);
        scene.Configure(Config with { Max = 4 });
        Assert.Equal((4, "the maximum was lowered"), (scene.Replicas, scene.Status.Decisions[^1].Reason));
        scene.Configure(null);
        scene.Web.Pass(3);
        Assert.Equal((null, 2), (scene.Web.Service.AutoscaleStatus, scene.Web.Serving.Count));
    }

    [Fact]
    public void A_decision_is_an_event_with_its_reason()
    {
        var before = scene.Web.Service;
        scene.Pass(4);
        var change = new StateChange(scene.Web.Scene.State, ChangeKind.Updated, before, scene.Web.Service);
        var attributes = ClusterEvents.FromChange(change)!.Actor.Attributes;
        Assert.Equal(
            ("2", "5", "50 requests a second, and the target is 10 for each replica"),
            (attributes["replicas.old"], attributes["replicas.new"], attributes["autoscale.reason"]));
    }

    [Fact]
    public void A_decision_for_an_earlier_spec_is_dropped()
    {
        var planned = new SetAutoscaleStatus(scene.Web.Service.Id, scene.Web.Service.SpecVersion.Index, 1, "idle", null) { At = default };
        scene.Web.Send(spec => Scene.WithImage(spec, "web:2"));
        Assert.Null(scene.Web.Do(planned));
        Assert.Equal(2, scene.Replicas);
    }
}
