using Orchestrator.Manager.Problems;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class NextAttemptsTests
{
    private readonly Scene scene = new();

    [Fact]
    public void A_rejected_task_is_tried_again_after_the_policys_delay()
    {
        Assert.Equal((scene.Now.AddSeconds(30), null), End(TaskState.Rejected, new() { Delay = TimeSpan.FromSeconds(30) }));
        Assert.Single(scene.Tasks);
    }

    [Fact]
    public void After_a_failure_the_next_task_shows_when_it_starts()
    {
        Assert.Equal((null, null), End(TaskState.Failed, null));
        Assert.Equal((scene.Now.AddSeconds(5), null), Shown(scene.Tasks[1]));
    }

    [Fact]
    public void The_last_attempt_says_that_no_other_follows()
    {
        Assert.Equal((null, null), End(TaskState.Failed, new() { Delay = TimeSpan.Zero, MaxAttempts = 1 }));
        scene.Settle();
        scene.Obey();
        scene.Report(scene.Tasks[1], TaskState.Failed);
        scene.Settle();
        Assert.Equal((null, "1 of 1 restart attempts are used up"), Shown(scene.Tasks[1]));
        Assert.Equal((null, null), Shown(scene.Tasks[0]));
    }

    [Theory]
    [InlineData(TaskState.Failed, RestartCondition.None, "the restart condition is none")]
    [InlineData(TaskState.Complete, RestartCondition.None, null)]
    [InlineData(TaskState.Complete, RestartCondition.OnFailure, null)]
    public void A_completed_task_needs_no_other_attempt(TaskState end, RestartCondition condition, string? why) =>
        Assert.Equal((null, why), End(end, new() { Condition = condition }));

    [Fact]
    public void The_time_that_a_node_names_is_kept()
    {
        var spec = Scene.Spec("web");
        scene.Create(spec);
        scene.Settle();
        var until = scene.Now.AddMinutes(4);
        var waits = scene.Tasks[0] with { Status = new() { State = TaskState.Preparing, NextAttempt = until } };
        Assert.Equal(until, new NextAttempts(scene.State).Annotate(waits).Status.NextAttempt);
    }

    private (DateTimeOffset? Next, string? GivenUp) End(TaskState end, RestartPolicy? policy)
    {
        var spec = Scene.Spec("web");
        scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { RestartPolicy = policy } });
        scene.Settle();
        if (end != TaskState.Rejected)
            scene.Obey();
        scene.Report(scene.Tasks[0], end);
        scene.Settle();
        return Shown(scene.Tasks[0]);
    }

    private (DateTimeOffset? Next, string? GivenUp) Shown(ServiceTask task)
    {
        var status = new NextAttempts(scene.State).Annotate(task).Status;
        return (status.NextAttempt, status.GivenUp);
    }
}
