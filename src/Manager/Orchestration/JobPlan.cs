using Orchestrator.Manager.State.Tasks;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Runs a replicated job: each of the slots 1 to N has to complete once, and the job says how many run at the same time. A slot that failed
/// for good is left as it is. A slot is used again when the tasks of earlier runs are gone from it, or are lost.
/// </summary>
internal static class JobPlan
{
    /// <param name="maxTasks">The most tasks to create now. Their creation has the job planned again.</param>
    internal static IReadOnlyList<SlotDecision> Plan(ServiceContext context, JobProgress progress, int maxTasks)
    {
        if (context.AwaitsPreviousRun)
            return [];
        var total = SlotPlan.Count(context.Service);
        var free = (int)(context.Service.Spec.Mode.ReplicatedJob!.MaxConcurrent ?? 1) - progress.LiveSlots;
        return
        [
            .. progress.Open.TakeWhile(number => number <= total).Take(free).Select(number => new Slot(context, new(number)))
                .Where(slot => slot.Former.All(t => t.IsGone || context.IsLost(t))).Take(maxTasks)
                .Select(slot => new SlotDecision { Create = slot.CreateTask(context.FirstDesiredState) }),
        ];
    }
}
