using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Replay;

/// <summary>The failed scripts that a deploy starts again. By earlier rules, every task of the slot had to have exited.</summary>
internal static class GivenUpScripts
{
    /// <param name="slot">All tasks of the slot, oldest first. None is live.</param>
    internal static bool Include(int rules, Service service, IReadOnlyList<ServiceTask> slot)
    {
        if (ApplyRules.Includes(rules, ClusterCapabilities.SeedsRunOnce))
            return OneShotRule.IsGivenUp(service, slot[^1], slot);
        return slot[^1] is { Status.State: TaskState.Failed, Slot: > 0 } && OneShotRule.AppliesTo(service) && slot.All(HasEndedSoon);

        static bool HasEndedSoon(ServiceTask task) =>
            OneShotRule.IsShortRun(task) && (task.Status.State == TaskState.Complete || OneShotRule.HasExited(task));
    }
}
