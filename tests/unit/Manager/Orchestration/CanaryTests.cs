using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class CanaryTests
{
    private readonly DeployScene web = new(3);

    [Theory]
    [InlineData("setting")]
    [InlineData("label")]
    [InlineData("global")]
    public void The_other_slots_wait_for_the_promotion(string kind)
    {
        web.Run(kind switch
        {
            "label" => Labelled("orch.canary.replicas", "1"),
            "global" => Spec() with { Mode = new() { Global = new() } },
            _ => Spec(),
        });
        web.Deploy("web:2", seconds: 600);
        Assert.Single(web.Serving, t => t.Spec.ContainerSpec!.Image == "web:2");
        Assert.Equal(
            "update waits for \"orch service promote web\": the new version runs in 1 of 3 slots", web.Service.UpdateStatus!.Message);

        Assert.Null(web.Control(UpdateAction.Promote));
        web.Pass(60);
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2"), (web.State, web.Images));
        Assert.Equal("service web has no update in progress", web.Control(UpdateAction.Promote));
    }

    [Fact]
    public void A_canary_with_a_time_is_promoted_when_it_has_run_for_that_long()
    {
        web.Run(Spec(seconds: 100));
        web.Deploy("web:2", seconds: 100);
        Assert.Equal("web:2 web:1 web:1", web.Images);
        web.Pass(20);
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2"), (web.State, web.Images));
    }

    [Fact]
    public void The_other_slots_keep_their_version_through_a_restart_a_drain_and_scaling()
    {
        web.Run(Spec());
        web.Deploy("web:2");
        web.Report(web.Serving[1], TaskState.Failed);
        web.SetNode(3, node => node with { Availability = NodeAvailability.Drain });
        web.Scale(4);
        web.Pass(20);
        Assert.Equal("web:2 web:1 web:1 web:1", web.Images);
        Assert.Equal("web:1", web.Service.PreviousSpec!.TaskTemplate.ContainerSpec!.Image);
    }

    [Theory]
    [InlineData("rollback", UpdateState.RollbackCompleted, "web:1 web:1 web:1")]
    [InlineData("pause", UpdateState.Paused, "web:1 web:1 web:1")]
    [InlineData("continue", UpdateState.Paused, "web:1 web:1 web:1")]
    public void A_canary_that_fails_long_after_the_monitor_period_fails_the_update(string action, UpdateState state, string images)
    {
        web.Run(Spec(seconds: 100) with { UpdateConfig = new() { Parallelism = 0, FailureAction = action, MaxFailureRatio = 0.5 } });
        web.Deploy("web:2");
        web.Report(web.Serving[0], TaskState.Failed);
        web.Pass(200);
        Assert.Equal((state, images), (web.State, web.Images));
    }

    [Theory]
    [InlineData(1ul, "web:1")]
    [InlineData(2ul, "web:2 web:1")]
    public void Scaling_down_does_not_promote_a_canary(ulong replicas, string images)
    {
        web.Run(Scene.Spec("web", 5) with { Orch = new() { Canary = new() { Replicas = 2 } } });
        web.Deploy("web:2");
        web.Scale(replicas);
        web.Pass(60);
        Assert.Equal((UpdateState.Updating, images), (web.State, web.Images));

        web.Scale(5);
        web.Pass(60);
        Assert.Equal((5, 2), (web.Serving.Count, web.Serving.Count(t => t.Spec.ContainerSpec!.Image == "web:2")));
        Assert.Null(web.Control(UpdateAction.Promote));
        web.Pass(60);
        Assert.Equal(UpdateState.Completed, web.State);
    }

    [Fact]
    public void A_canary_as_large_as_the_service_is_the_entire_update()
    {
        web.Run(Spec() with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        web.Deploy("web:2");
        Assert.Equal((UpdateState.Completed, "web:2"), (web.State, web.Images));
    }

    [Theory]
    [InlineData("orch.canary.replicas", "0", "label 'orch.canary.replicas' must be a whole number from 1, not '0'")]
    [InlineData("orch.canary.for", "5", "label 'orch.canary.for' must be a duration of up to 365 days, such as 90s or 5m, not '5'")]
    [InlineData("orch.canary.for", "9000h", "label 'orch.canary.for' must be a duration of up to 365 days, such as 90s or 5m, not '9000h'")]
    [InlineData("orch.canary", "1", "label 'orch.canary' is unknown: use orch.canary.replicas, .for, .weight, .max_errors")]
    public void A_wrong_label_is_refused(string key, string value, string message) =>
        Assert.Equal(message, Assert.Single(ServiceSpecValidation.Check(Labelled(key, value))).Message);

    [Fact]
    public void Labels_that_contradict_the_setting_are_refused() => Assert.StartsWith(
        "the labels orch.canary.* differ",
        Assert.Single(ServiceSpecValidation.Check(Labelled("orch.canary.replicas", "2") with { Orch = Spec().Orch })).Message);

    private static ServiceSpec Spec(int seconds = 0) =>
        Scene.Spec("web", 3) with { Orch = new() { Canary = new() { Replicas = 1, For = TimeSpan.FromSeconds(seconds) } } };

    private static ServiceSpec Labelled(string key, string value) =>
        Scene.Spec("web", 3) with { Labels = new Dictionary<string, string> { [key] = value } };
}
