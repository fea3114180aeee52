using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>The version to which a service goes back after two updates in a row.</summary>
public sealed class RollbackTargetTests
{
    private readonly DeployScene web = new();

    private string Previous => web.Service.PreviousSpec!.TaskTemplate.ContainerSpec!.Image;

    [Theory]
    [InlineData("missing", 1ul)]
    [InlineData("crashing", 1ul)]
    [InlineData("crashing", 3ul)]
    public void A_version_that_failed_is_passed_over_at_every_point_of_its_crash_loop(string image, ulong replicas)
    {
        for (var seconds = 30; seconds < 38; seconds++)
        {
            var scene = new DeployScene();
            scene.Run(Scene.Spec("web", replicas));
            scene.Deploy(image, seconds);
            scene.Deploy("web:3");
            scene.RollBack();
            scene.Pass(60);
            Assert.Equal(Enumerable.Repeat("web:1", (int)replicas), scene.Images.Split(' '));
        }
    }

    [Fact]
    public void A_canary_that_was_never_promoted_is_passed_over()
    {
        web.Run(Scene.Spec("web", 3) with { Orch = new() { Canary = new() { Replicas = 1 } } });
        web.Deploy("web:2");
        web.Deploy("web:3");
        web.RollBack();
        web.Pass(60);
        Assert.Equal("web:1 web:1 web:1", web.Images);
    }

    [Fact]
    public void A_version_that_was_only_stored_during_a_pause_is_passed_over()
    {
        web.Run(Scene.Spec("web", 2));
        Assert.Null(web.Control(UpdateAction.Pause));
        web.Deploy("web:2");
        web.Deploy("web:3");
        Assert.Equal("web:1", Previous);
    }

    [Theory]
    [InlineData("rollback", "web:1")]
    [InlineData("pause", "web:2")]
    public void An_update_under_way_is_passed_over_only_for_an_automatic_rollback(string action, string previous)
    {
        web.Run(Scene.Spec("web", 2) with { UpdateConfig = new() { Parallelism = 1, FailureAction = action } });
        web.Deploy("web:2", seconds: 4);
        web.Deploy("web:3", seconds: 0);
        Assert.Equal(previous, Previous);
    }

    [Fact]
    public void A_version_that_serves_in_all_slots_after_one_failure_is_not_passed_over()
    {
        web.Run(Scene.Spec("web"));
        web.Deploy("web:2", seconds: 4);
        web.Report(web.Serving[0], TaskState.Failed);
        web.Pass(60);
        Assert.Equal((UpdateState.Paused, "web:2"), (web.State, web.Images));
        web.Deploy("web:3");
        Assert.Equal("web:2", Previous);
    }
}
