using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Deletes tasks that have ended: those of removed services and slots, and the oldest in the history of each slot.</summary>
internal static class ReapPlan
{
    internal static Decision Plan(ClusterState state, DateTimeOffset now)
    {
        var remove = new List<DesiredChange>();
        var delete = new SortedSet<TaskId>();
        foreach (var task in state.Tasks.Scan())
        {
            var orphan = !state.Services.TryGetValue(task.ServiceId, out var service) || service.PendingDelete;
            if (orphan && task.DesiredState < TaskState.Remove)
                remove.Add(new(task.Id, TaskState.Remove));
            var neverPlaced = task.Status.State < TaskState.Assigned;
            if ((neverPlaced && (orphan || task.DesiredState > TaskState.Running))
                || (task.Status.State.IsTerminal() && (orphan || task.DesiredState == TaskState.Remove)))
                delete.Add(task.Id);
        }

        var limit = state.Swarm?.Spec.Orchestration.TaskHistoryRetentionLimit ?? 5;
        foreach (var (service, slots) in limit < 0 ? [] : Slot.All(state))
        {
            foreach (var slot in slots)
                delete.UnionWith(Excess(slot, limit, isUpdated: service.UpdateStatus is { IsInProgress: true }));
        }

        var services = state.Services.Values.Where(s => s.PendingDelete).Select(s => s.Id).ToHashSet();
        if (services.Count > 0)
            services.ExceptWith(state.Tasks.Scan().Where(t => !delete.Contains(t.Id)).Select(t => t.ServiceId));
        var commands = new List<Command>();
        if (remove.Count > 0)
            commands.Add(new SetDesiredStates(remove) { At = now });
        if (delete.Count > 0)
            commands.Add(new DeleteTasks([.. delete]) { At = now });
        if (services.Count > 0)
            commands.Add(new DeleteServices([.. services.Order()]) { At = now });
        return new(commands);
    }

    /// <summary>
    /// The oldest ended tasks beyond the limit. Where restarts are counted, as many are kept as the count needs. An update needs the task
    /// that it replaced.
    /// </summary>
    private static IEnumerable<TaskId> Excess(Slot slot, long limit, bool isUpdated)
    {
        if (slot.Tasks.Length <= limit)
            return [];
        var gone = slot.Tasks.Where(t => t.DesiredState > TaskState.Running && t.Status.State.IsTerminal()).ToList();

        // The newest stays even at a limit of 0: it says why the slot is finished.
        var kept = new HashSet<TaskId> { slot.Newest.Id };
        if (isUpdated && gone.Count > 0)
            kept.Add(gone[^1].Id);
        if (slot.Newest.Spec.RestartPolicy?.MaxAttempts is { } attempts and > 0)
        {
            kept.UnionWith(gone.Where(t => t.SpecVersion == slot.Newest.SpecVersion && RestartRule.WasAttempt(t))
                .TakeLast((int)Math.Min(attempts, int.MaxValue - 1) + 1).Select(t => t.Id));
        }

        return gone.Select(t => t.Id).Where(id => !kept.Contains(id)).Take((int)Math.Min(slot.Tasks.Length - limit, int.MaxValue));
    }
}
