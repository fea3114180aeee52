using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Orchestration;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Orchestration;

/// <summary>
/// Plans a slot of a migration that has failed or was rolled back. A task that runs is left to its end, and no other task starts. The
/// tasks that have ended stay, because their logs show the cause.
/// </summary>
internal static class HeldMigrationPlan
{
    internal static SlotDecision Plan(Slot slot)
    {
        var live = slot.Former.Where(task => task.IsLive).Concat(slot.Live).ToList();
        var ended = live.FindAll(task => !Migrations.MayBeRunning(task) || slot.Context.IsLost(task));
        return ended.Count > 0
            ? SlotDecision.Desire(TaskState.Shutdown, [.. ended])
            : new() { WakeAt = live.Select(slot.Context.LostAt).Aggregate((DateTimeOffset?)null, Decision.Earlier) };
    }
}
