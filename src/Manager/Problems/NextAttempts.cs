using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Problems;

/// <summary>Computes the restart times of tasks that ended, as <c>service ps</c> shows them.</summary>
internal sealed class NextAttempts(ClusterState state)
{
    /// <summary>Returns the task with the time of the next attempt, or with the reason why there is none.</summary>
    internal ServiceTask Annotate(ServiceTask task)
    {
        if (!state.Services.TryGetValue(task.ServiceId, out var service) || service.PendingDelete || task.DesiredState > TaskState.Shutdown
            || task.JobIteration != service.JobStatus?.JobIteration)
            return task;
        if (!task.Status.State.IsTerminal())
            return task.DesiredState == TaskState.Ready && task.NotBefore is { } due ? At(task, due) : task;
        if (!RestartRule.EndedByItself(task) || RestartRule.IsDone(task))
            return task;
        var slot = state.Tasks.InSlot(task.ServiceId, SlotId.For(task));
        if (slot is not [.., var newest] || newest.Id != task.Id)
            return task;
        if (RestartRule.WantsAnother(task, slot))
            return service.ScheduleStatus is { Running: null } ? task : At(task, task.UpdatedAt + RestartRule.Delay(task));
        var policy = task.Spec.RestartPolicy ?? new();
        var why = policy.Condition == RestartCondition.None ? "the restart condition is none"
            : RestartRule.HasSingleAttempt(task) ? "a run is retried only with max_attempts"
            : $"{policy.MaxAttempts} of {policy.MaxAttempts} restart attempts are used up";
        return task with { Status = task.Status with { GivenUp = why } };
    }

    private static ServiceTask At(ServiceTask task, DateTimeOffset next) =>
        task with { Status = task.Status with { NextAttempt = task.Status.NextAttempt ?? next } };
}
