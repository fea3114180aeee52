using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Ends the tasks in a slot of a job that has a <see cref="ScheduleStatus"/>. The tasks of a run stay while the history has the run,
/// because a task's log goes with it.
/// </summary>
internal static class RunSlotPlan
{
    /// <summary>The iteration of the oldest run whose tasks are kept.</summary>
    internal static ulong? FirstKept(ScheduleStatus? status) =>
        status?.Runs.FirstOrDefault(static run => run.StartedAt is not null)?.JobIteration?.Index;

    /// <param name="former">The tasks of earlier runs that may be stopped.</param>
    internal static SlotDecision Plan(Slot slot, IEnumerable<ServiceTask> former)
    {
        var context = slot.Context;
        var first = FirstKept(slot.Service.ScheduleStatus);
        if (SlotDecision.Desire(TaskState.Remove, former.Where(t => !(t.JobIteration?.Index >= first))) is { Count: > 0 } removal)
            return removal;

        // A lost task that gets no replacement would keep its run from ending.
        var ended = slot.Live.Where(t =>
            context.IsBetweenRuns || (context.IsLost(t) && (slot.Service.Spec.Mode.IsGlobal || !RestartRule.MayMove(context.State, t))));
        return SlotDecision.Desire(TaskState.Shutdown, former.Concat(ended));
    }
}
