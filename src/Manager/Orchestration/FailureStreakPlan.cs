using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Counts a slot's failures. Tasks pass the count on, so it survives a new leader and a short history.</summary>
internal static class FailureStreakPlan
{
    /// <summary>The failures before the slot's next task; null if the slot's last task of this template has not failed.</summary>
    internal static FailureStreak? Plan(Slot slot, TaskSpec template)
    {
        if (slot.Tasks is not [.., var last] || !ReferenceEquals(last.Spec, template))
            return null;
        if (!TaskFaults.HasFailed(last, slot.Service.Spec) || TaskFaults.EndedWithNode(last))
            return last.RunningSince is null ? last.EarlierFailures : null;
        return Completion.IsPeriodicRun(slot.Service, last) ? null : FailureStreak.EndingWith(last);
    }
}
