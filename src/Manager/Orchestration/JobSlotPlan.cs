using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Carries a change of a job into one of its slots. A task that has begun runs to its end, whatever the spec says by now. A task that has
/// not begun is removed, or is replaced by a task with the present spec.
/// </summary>
internal static class JobSlotPlan
{
    /// <summary>
    /// A node starts a program before the leader learns of the start. So a task that is on its way without an error counts as begun,
    /// until its node has reported no progress for this long, as during the download of an image.
    /// </summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(5);

    /// <param name="isUnwanted">The job no longer has the slot.</param>
    internal static SlotDecision Plan(Slot slot, bool isUnwanted)
    {
        var context = slot.Context;
        var former = slot.Former.Where(task => !MayFinish(context, task));
        var step = isUnwanted
            ? SlotDecision.Desire(TaskState.Remove, former.Concat(slot.Tasks.Where(t => context.IsBetweenRuns || !MayFinish(context, t))))
            : (slot.Service.ScheduleStatus is null ? EndFormer(slot, former) : RunSlotPlan.Plan(slot, former))
                .OrElse(RemoveRepeats, slot).OrElse(Correct, slot);
        if (step.Count > 0)
            return step;

        // The next run waits for a task on a silent node only until that task counts as lost.
        var wakeAt = slot.Former.Concat(slot.Tasks).Where(task => !task.IsGone)
            .Min(task => Decision.Earlier(Later(context.LostAt(task)), IsObsolete(task) ? Later(StartsBy(task)) : null));
        return wakeAt is null ? SlotDecision.Nothing : new() { WakeAt = wakeAt };

        bool IsObsolete(ServiceTask task) =>
            isUnwanted || !JobTasks.IsOfPresentRun(slot.Service, task) || !context.HasNewestVersion(task) || slot.Completed is not null;

        DateTimeOffset? Later(DateTimeOffset? time) => time > context.Now ? time : null;
    }

    /// <summary>A task that has ended since the job's last change stays until the next change, so that its result can be seen.</summary>
    private static SlotDecision EndFormer(Slot slot, IEnumerable<ServiceTask> former)
    {
        var changedAt = slot.Service.JobStatus!.JobIteration.Index;
        var unwanted = former.Where(task => !RestartRule.EndedByItself(task) || task.Version.Index <= changedAt);
        return SlotDecision.Desire(TaskState.Remove, unwanted) is { Count: > 0 } removal
            ? removal
            : SlotDecision.Desire(TaskState.Shutdown, former);
    }

    /// <summary>A task that has completed on a silent or drained node needs no replacement. Counts read a slot's newest task.</summary>
    private static SlotDecision RemoveRepeats(Slot slot) => slot.Completed is not { } completed ? SlotDecision.Nothing
        : SlotDecision.Desire(
            TaskState.Remove, slot.Tasks.SkipWhile(task => task.Id != completed.Id).Skip(1).Where(task => !MayFinish(slot.Context, task)));

    /// <summary>A task that has to leave its node is left to <see cref="ReplacementPlan"/>, which also uses the present spec.</summary>
    private static SlotDecision Correct(Slot slot)
    {
        var context = slot.Context;
        if (slot.Live is not [.., var task] || task.Status.State.IsTerminal() || context.HasNewestVersion(task)
            || MayHaveBegun(context, task) || !context.MayStay(task))
            return SlotDecision.Nothing;
        return SlotDecision.Desire(TaskState.Remove, [task]) with
        {
            Create = slot.CreateTask(TaskState.Ready) with { Replaces = task.Replaces, Handover = task.Handover },
        };
    }

    /// <summary>The task has begun, and only its node, its volumes or a preemption could stop it.</summary>
    private static bool MayFinish(ServiceContext context, ServiceTask task) =>
        MayHaveBegun(context, task) && !context.IsLost(task) && !context.IsOnDrainedNode(task)
        && PreemptionRules.FindPreemptor(context.State, task) is null
        && context.NodeOf(task) is { } node && PlacementConstraint.AllHold(task.Spec.Placement, node)
        && (!TaskVolumes.MustFollow(context.State, task) || TaskVolumes.RunsDuringCopy(context.State, task));

    private static bool MayHaveBegun(ServiceContext context, ServiceTask task) =>
        task is { DesiredState: TaskState.Running, Status.State: TaskState.Starting or TaskState.Running } || StartsBy(task) > context.Now;

    /// <summary>The end of the <see cref="StartGrace"/>; null unless the task is on its way.</summary>
    private static DateTimeOffset? StartsBy(ServiceTask task) =>
        task is { DesiredState: TaskState.Running, Status: { State: >= TaskState.Assigned and < TaskState.Starting, Err: null } }
            ? task.UpdatedAt + StartGrace
            : null;
}
