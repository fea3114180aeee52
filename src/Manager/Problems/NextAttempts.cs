using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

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
        if (!RestartRule.EndedByItself(task) || Completion.IsDone(task))
            return task;
        var slot = state.Tasks.InSlot(task.ServiceId, SlotId.For(task));
        if (slot is not [.., var newest] || newest.Id != task.Id)
            return task;
        if (RestartRule.WantsAnother(service, task, slot))
            return service.ScheduleStatus is { Running: null } ? task : At(task, task.UpdatedAt + RestartRule.Delay(task));
        return task with { Status = task.Status with { GivenUp = ExplainEnd(task) } };
    }

    private static string ExplainEnd(ServiceTask task)
    {
        if (task.Spec.RestartPolicy?.Condition == RestartCondition.None)
            return "the restart condition is none";
        if (RestartRule.HasSingleAttempt(task))
            return "a run is retried only with max_attempts";
        return task.Spec.RestartPolicy?.MaxAttempts is { } max and > 0
            ? $"{max} of {max} restart attempts are used up"
            : "its Compose file asks for no restart. Deploy again, or give it restart: on-failure";
    }

    private static ServiceTask At(ServiceTask task, DateTimeOffset next) =>
        task with { Status = task.Status with { NextAttempt = task.Status.NextAttempt ?? next } };
}
