using Orchestrator.Manager.State.Rules;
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

    internal static SlotDecision Plan(Slot slot)
    {
        var context = slot.Context;
        var first = FirstKept(slot.Service.ScheduleStatus);
        if (SlotDecision.Desire(TaskState.Remove, slot.Former.Where(t => !(t.JobIteration?.Index >= first))) is { Count: > 0 } removal)
            return removal;

        // A lost task that gets no replacement would keep its run from ending.
        var ended = slot.Live.Where(t =>
            context.IsBetweenRuns || (context.IsLost(t) && (slot.Service.Spec.Mode.IsGlobal || !RestartRule.MayMove(t))));
        if (SlotDecision.Desire(TaskState.Shutdown, slot.Former.Concat(ended)) is { Count: > 0 } stop)
            return stop;

        // The next run waits for a task on a silent node only until that counts as lost.
        var lostAt = slot.Former.Concat(slot.Tasks).Where(t => !t.IsGone).Select(context.LostAt).Where(t => t > context.Now).Min();
        return lostAt is null ? SlotDecision.Nothing : new() { WakeAt = lostAt };
    }
}
