using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

public sealed class PausedUpdateTests
{
    private readonly DeployScene web = new();

    [Theory]
    [InlineData("crashing", 1ul, RestartCondition.Any)]
    [InlineData("crashing", 2ul, RestartCondition.Any)]
    [InlineData("crashing", 1ul, RestartCondition.None)]
    [InlineData("missing", 1ul, RestartCondition.Any)]
    public void A_failing_spec_that_is_sent_again_takes_no_further_replica(string image, ulong parallelism, RestartCondition condition)
    {
        var spec = Scene.Spec("web", 6) with { UpdateConfig = new() { Parallelism = parallelism } };
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = new() { Condition = condition } } });
        web.Deploy(image);
        var left = Old();
        Assert.NotEmpty(left);

        // The spec arrives at every point of the crash loop.
        for (var attempt = 0; attempt < 8; attempt++)
        {
            web.Deploy(image, seconds: 20 + attempt);
            Assert.Equal(UpdateState.Paused, web.State);
            Assert.Equal(left, Old());
        }

        List<TaskId> Old() => [.. web.Serving.Where(t => t.Spec.ContainerSpec!.Image == "web:1").Select(t => t.Id)];
    }

    [Theory]
    [InlineData("resume")]
    [InlineData("the same spec")]
    public void An_update_whose_fault_is_gone_goes_on_and_still_rolls_back_to_the_version_before_it(string request)
    {
        web.Run(Scene.Spec("web", 2));
        web.Rejecting.Add("node-1");
        web.Deploy("web:2");
        web.Rejecting.Clear();
        web.Pass(60);
        Assert.Equal((UpdateState.Paused, "web:1 web:1"), (web.State, web.Images));

        if (request == "resume")
            Assert.Null(web.Control(UpdateAction.Resume));
        else
            web.Send(spec => spec);
        web.Pass(60);
        Assert.Equal((UpdateState.Completed, "web:2 web:2"), (web.State, web.Images));

        web.RollBack();
        web.Pass(60);
        Assert.Equal((UpdateState.RollbackCompleted, "web:1 web:1"), (web.State, web.Images));
    }

    [Fact]
    public void Scaling_a_failed_update_leaves_it_paused_and_adds_tasks_of_the_version_that_serves()
    {
        web.Run(Scene.Spec("web", 2));
        web.Deploy("missing");
        web.Scale(3);
        Assert.Equal((UpdateState.Paused, "web:1 web:1 web:1"), (web.State, web.Images));
    }

    [Fact]
    public void A_pause_holds_the_update_and_later_changes_until_it_is_resumed()
    {
        web.Run(Scene.Spec("web", 3));
        web.Deploy("web:2", seconds: 3);
        Assert.Null(web.Control(UpdateAction.Pause));
        web.Pass(60);
        Assert.Equal("web:2 web:1 web:1", web.Images);
        web.Deploy("web:2");
        web.Deploy("web:3");
        Assert.Equal("web:2 web:1 web:1", web.Images);
        Assert.Equal("update paused until \"orch service resume web\"", web.Service.UpdateStatus!.Message);

        Assert.Null(web.Control(UpdateAction.Resume));
        web.Pass(60);
        Assert.Equal((UpdateState.Completed, "web:3 web:3 web:3"), (web.State, web.Images));
    }

    [Fact]
    public void A_rollback_ends_a_pause()
    {
        web.Run(Scene.Spec("web", 3));
        web.Deploy("web:2", seconds: 3);
        web.Control(UpdateAction.Pause);
        web.RollBack();
        web.Pass(60);
        Assert.Equal((UpdateState.RollbackCompleted, "web:1 web:1 web:1"), (web.State, web.Images));
    }

    [Fact]
    public void A_request_that_has_nothing_to_act_on_is_refused_with_the_reason()
    {
        web.Run(Scene.Spec("web"));
        Assert.Equal("service web is not paused", web.Control(UpdateAction.Resume));
        Assert.Equal("service web has no canary", web.Control(UpdateAction.Promote));
    }
}
