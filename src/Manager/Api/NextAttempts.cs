using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Computes the restart times of tasks that ended, as <c>service ps</c> shows them.</summary>
internal sealed class NextAttempts(ClusterState state)
{
    /// <summary>The tasks of each slot, for services with a task that ended by itself. No other slot is looked up.</summary>
    private ILookup<(ServiceId Service, int Slot, NodeId Node), ServiceTask> Slots
    {
        get
        {
            if (field is not null)
                return field;
            var services = state.Tasks.Scan().Where(RestartRule.EndedByItself).Select(t => t.ServiceId).ToHashSet();
            return field = state.Tasks.Scan().Where(t => services.Contains(t.ServiceId)).ToLookup(SlotKey);
        }
    }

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
        var slot = Slots[SlotKey(task)].OrderBy(t => t.CreatedAt).ThenBy(t => t.Id).ToList();
        if (slot[^1].Id != task.Id)
            return task;
        if (RestartRule.WantsAnother(task, slot, task.UpdatedAt))
            return At(task, task.UpdatedAt + RestartRule.Delay(task));
        var policy = task.Spec.RestartPolicy ?? new();
        var why = policy.Condition == RestartCondition.None
            ? "the restart condition is none"
            : $"{policy.MaxAttempts} of {policy.MaxAttempts} restart attempts are used up";
        return task with { Status = task.Status with { GivenUp = why } };
    }

    private static ServiceTask At(ServiceTask task, DateTimeOffset next) =>
        task with { Status = task.Status with { NextAttempt = task.Status.NextAttempt ?? next } };

    /// <summary>Tasks of a global service have no slot number; their node distinguishes them.</summary>
    private static (ServiceId, int, NodeId) SlotKey(ServiceTask task) =>
        (task.ServiceId, task.Slot, task.Slot == 0 ? task.NodeId : default);
}
