using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Shared.Model.Problems;

public sealed class SlowStartVerdictTests
{
    [Theory]
    [InlineData(4, VerdictState.Progressing)]
    [InlineData(5, VerdictState.Failed)]
    public void A_change_waits_five_minutes_for_a_task_that_was_never_healthy(int minutes, VerdictState expected)
    {
        var service = new Service { Id = new("s"), Spec = new() { Name = "app" } };
        var task = new ServiceTask
        {
            Id = new("t"), Spec = new(), Status = new() { State = TaskState.Starting, Err = "not yet", Cause = "TaskNeverHealthy" },
        };
        var slot = new SlotFailure(ProblemTypes.TaskNeverHealthy, "not yet", "1", task, DateTimeOffset.UnixEpoch, []);
        var verdict = VerdictPlan.Judge(service, new(new(0, 0, 1), [slot]), new(), DateTimeOffset.UnixEpoch.AddMinutes(minutes));
        Assert.Equal(expected, verdict.State);
    }

    [Theory]
    [InlineData(true, "TaskUnhealthy")]
    [InlineData(false, "TaskNeverHealthy")]
    public void The_successor_of_a_task_that_was_healthy_is_no_slow_start(bool wasHealthy, string code)
    {
        var began = DateTimeOffset.UnixEpoch;
        var former = new ServiceTask
        {
            Id = new("old"), Spec = new(), DesiredState = TaskState.Shutdown, CreatedAt = began, RunningSince = wasHealthy ? began : null,
            Status = new() { State = TaskState.Failed, Err = "unhealthy container", Cause = "TaskUnhealthy" },
        };
        var successor = new ServiceTask
        {
            Id = new("new"), Spec = new(), DesiredState = TaskState.Running, CreatedAt = began.AddMinutes(1), UpdatedAt = began,
            Status = new() { State = TaskState.Starting, Err = "no licence", Cause = "TaskNeverHealthy" },
        };
        var service = new Service { Id = new("s"), Spec = new() { Name = "app" } };
        var found = new SlotJudge("1").Find([former, successor], service, new Dictionary<NodeId, Node>(), began.AddHours(1));
        Assert.Equal(code, found?.Type.Code);
    }
}
