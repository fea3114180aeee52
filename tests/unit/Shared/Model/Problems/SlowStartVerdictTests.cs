using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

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
}
