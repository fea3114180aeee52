using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Chooses the old tasks whose place the new tasks of one service's update have to take. A task that is to start beside its predecessor may
/// not fit there, for example because both need the same port of the host. An update may also stall because the new version needs more
/// resources than one old task frees: then old tasks of other slots are evicted too. No old task is chosen for a new one that would not fit
/// even then, and none stops before the new one is prepared.
/// </summary>
internal static class UpdateEvictionPlan
{
    /// <param name="blocked">The service's tasks for which the scheduler has found no node.</param>
    /// <param name="isStalled">The update cannot go on until one of them gets a node, so old tasks of any slot may be evicted.</param>
    internal static IEnumerable<(ServiceTask Waiting, IReadOnlyList<ServiceTask> Old)> Plan(
        ClusterState state, IEnumerable<ServiceTask> blocked, bool isStalled, DateTimeOffset now)
    {
        // The resources of tasks that are already stopping become free without an eviction.
        var candidates = CandidateSet.WithoutStopping(state);
        var fits = new Dictionary<SchedulingGroup, bool>();
        var stuck = new List<SchedulingGroup>();
        foreach (var task in blocked.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id))
        {
            var group = SchedulingGroup.For(state, task, now);
            if (!fits.TryGetValue(group, out var fitsBeside))
                fits[group] = fitsBeside = candidates.Allowed(task, group.Pin).Any(c => c.Passes(task));
            if (fitsBeside || candidates.Predecessors(task, group.Pin).Any(p => p.Node.PassesInsteadOf(task, p.Old)))
            {
                isStalled = false;
            }
            else if (FindOld(candidates, group, []) is { } old)
            {
                isStalled = false;
                yield return (task, old);
            }
            else
            {
                stuck.Add(group);
            }
        }

        // One task is enough to end the stall. The search reads all tasks of the service, once for each group.
        foreach (var group in isStalled ? stuck.Distinct() : [])
        {
            var task = group.Task;
            var others = state.Tasks.OfService(task.ServiceId)
                .Where(t => !ReferenceEquals(t.Spec, task.Spec) && SlotId.For(t) != SlotId.For(task));
            if (FindOld(candidates, group, others) is not { } old)
                continue;
            yield return (task, old);
            yield break;
        }
    }

    /// <summary>The tasks of one node that have to end for the group's task to fit: its slot's, then as few others as needed.</summary>
    private static List<ServiceTask>? FindOld(CandidateSet candidates, SchedulingGroup group, IEnumerable<ServiceTask> others)
    {
        var (task, slot) = (group.Task, SlotId.For(group.Task));
        var own = candidates.State.Tasks.InSlot(task.ServiceId, slot).Where(t => !ReferenceEquals(t, task));
        foreach (var onNode in own.Concat(others).Where(t => t.IsLive && t.OccupiesNode && (group.FixedNode ?? t.NodeId) == t.NodeId)
            .GroupBy(t => t.NodeId))
        {
            var all = onNode.ToList();
            if (candidates.Find(onNode.Key) is not { } node || !node.PassesInsteadOf(task, all))
                continue;
            var count = Math.Max(1, all.Count(t => SlotId.For(t) == slot));
            while (!node.PassesInsteadOf(task, all[..count]))
                count++;
            return all[..count];
        }

        return null;
    }
}
