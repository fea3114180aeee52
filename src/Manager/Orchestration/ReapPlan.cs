using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Deletes a slot's tasks that are gone: those that were removed or never placed, and the oldest of its history. An unused replacement
/// goes too, because the count of completed slots reads their last tasks.
/// </summary>
internal static class ReapPlan
{
    internal static SlotDecision Plan(Slot slot)
    {
        if (slot.Former.IsEmpty && slot.Tasks.Length == slot.Live.Length)
            return SlotDecision.Nothing;
        var worthless = slot.Former.Concat(slot.Tasks)
            .Where(t => t.IsGone && (t.DesiredState == TaskState.Remove || !t.Status.State.IsTerminal() || slot.IsUnusedReplacement(t)));
        return new() { Delete = [.. worthless.Select(t => t.Id).Union(Excess(slot))] };
    }

    /// <summary>
    /// The oldest ended tasks beyond the limit. Where restarts are counted, as many are kept as the count needs. An update needs the task
    /// that it replaced, or that failed.
    /// </summary>
    private static IEnumerable<TaskId> Excess(Slot slot)
    {
        var limit = slot.Context.State.Swarm?.Spec.Orchestration.TaskHistoryRetentionLimit ?? 5;
        if (limit < 0 || slot.Tasks.Length <= limit || slot.Newest is not { } newest)
            return [];
        var ended = slot.Tasks.Where(t => !t.IsLive && t.Status.State.IsTerminal()).ToList();

        // The newest stays even at a limit of 0: it says why the slot is finished.
        var kept = new HashSet<TaskId> { newest.Id };
        kept.UnionWith(FormerContainers.List(slot.Context.State, newest).Take(1).Select(t => t.Id)); // until it has passed on its files
        if (slot.Service.UpdateStatus is { IsCompleted: false } && ended.Count > 0)
            kept.Add(ended[^1].Id);
        if (newest.Spec.RestartPolicy?.MaxAttempts is { } attempts and > 0)
        {
            kept.UnionWith(ended.Where(t => t.SpecVersion == newest.SpecVersion && RestartRule.WasAttempt(t))
                .TakeLast((int)Math.Min(attempts, int.MaxValue - 1) + 1).Select(t => t.Id));
        }

        return ended.Select(t => t.Id).Where(id => !kept.Contains(id)).Take((int)(slot.Tasks.Length - limit));
    }
}
