using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// Chooses old tasks to evict so that the new tasks of one service's update fit. A task that is to start beside its predecessor may not fit
/// there, for example because both need the same port of the host: then the old task stops first. An update may also stall because the new
/// version needs more resources than one old task frees: then another old task is evicted. No old task stops for a new one that would not
/// fit even then.
/// </summary>
internal static class UpdateEvictionPlan
{
    /// <param name="blocked">The service's tasks for which the scheduler has found no node.</param>
    /// <param name="isStalled">The update cannot go on until one of them gets a node, so old tasks of any slot may be evicted.</param>
    internal static IEnumerable<(ServiceTask Old, ServiceTask Waiting)> Plan(
        ClusterState state, IEnumerable<ServiceTask> blocked, bool isStalled, DateTimeOffset now)
    {
        // The resources of tasks that are already stopping become free without an eviction.
        var candidates = CandidateSet.WithoutStopping(state);
        var evicted = new HashSet<TaskId>();

        // The verdicts of groups, until the next eviction changes a node.
        var fits = new Dictionary<PlacementGroup, bool>();
        var searched = new HashSet<PlacementGroup>();
        foreach (var task in blocked.OrderBy(t => t.CreatedAt).ThenBy(t => t.Id))
        {
            var group = PlacementGroup.For(state, task, now);
            if (!fits.TryGetValue(group, out var fitsAlready))
                fits[group] = fitsAlready = candidates.Allowed(task, group.Pin).Any(c => c.Passes(task));
            if (fitsAlready)
                continue;
            var own = state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Where(t => t.CreatedAt < task.CreatedAt);
            var others = isStalled && searched.Add(group)
                ? state.Tasks.OfService(task.ServiceId).Where(t => !ReferenceEquals(t.Spec, task.Spec) && SlotId.For(t) != SlotId.For(task))
                : [];
            var old = own.Concat(others)
                .Where(t => t.IsLive && t.OccupiesNode && !evicted.Contains(t.Id) && (group.FixedNode ?? t.NodeId) == t.NodeId)
                .FirstOrDefault(t => Exchange(candidates.Find(t.NodeId), t, task));
            if (old is null)
                continue;
            evicted.Add(old.Id);
            fits.Clear();
            searched.Clear();
            yield return (old, task);
        }
    }

    /// <summary>Puts the new task on the node instead of the old one, if it fits then.</summary>
    private static bool Exchange(Candidate? node, ServiceTask old, ServiceTask task)
    {
        if (node is null)
            return false;
        node.Remove(old);
        var fits = node.Passes(task);
        node.Add(fits ? task : old);
        return fits;
    }
}
