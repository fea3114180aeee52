using Orchestrator.Manager.Preemption.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// The scheduler: assigns pending tasks to nodes. Of the nodes that pass every filter, it takes those in the emptiest groups of the
/// service's placement preferences, of these the one with the fewest tasks of the service, then the one with the fewest tasks at all, then
/// the first by id. Nodes that lack the measured memory come later (<see cref="MemoryPreference"/>), nodes with a condition after all
/// others, and nodes on which the slot has failed after those. A task whose slot has local volumes gets only their node
/// (<see cref="VolumeAffinity"/>). A task that finds no room may preempt others (<see cref="PreemptingScheduler"/>).
/// </summary>
internal static class SchedulePlan
{
    /// <param name="waiting">Live pending tasks, in any order.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<ServiceTask> waiting, DateTimeOffset now)
    {
        var groups = PriorityOrder.Apply(state, Order(state, waiting, now));
        var tasks = Array.ConvertAll(groups, group => group.Task);
        var scheduler = new GroupScheduler(state);
        var placed = new List<TaskPlacement>(tasks.Length);
        var explained = new List<TaskExplanation>();
        DateTimeOffset? wake = null;
        for (int first = 0, end; first < tasks.Length; first = end)
        {
            end = first + 1;
            while (end < tasks.Length && groups[end] == groups[first] && HaveSamePenalties(tasks[end], tasks[first]))
                end++;
            wake = Decision.Earlier(wake, groups[first].PinnedUntil);
            if (scheduler.Place(groups[first], tasks[first..end], now, placed) is not (var left, { } reason))
                continue;
            explained.AddRange(left.Where(task => task.Status.Err != reason.Text).Select(reason.For));
        }

        var mountsVolumes = Array.Exists(tasks, static task => task.Spec.ContainerSpec is { Mounts.Count: > 0 });
        var commands = new List<Command>();
        if (placed.Count > 0)
            commands.Add(new PlaceTasks(mountsVolumes ? FirstOfSharers(state, tasks, placed) : placed) { At = now });
        if (explained.Count > 0)
            commands.Add(new ExplainTasks(explained) { At = now });
        return new(commands, wake);
    }

    /// <summary>
    /// Of the tasks that share a volume without a record, only the oldest that can be placed is placed. The record that is made for it
    /// wakes the others and pins them.
    /// </summary>
    internal static List<TaskPlacement> FirstOfSharers(ClusterState state, IEnumerable<ServiceTask> tasks, List<TaskPlacement> placed)
    {
        var byId = tasks.ToDictionary(task => task.Id);
        var claimed = new HashSet<string>(StringComparer.Ordinal);
        return placed.FindAll(placement =>
        {
            var names = TaskVolumes.Unrecorded(state, byId[placement.Id]).Select(mounted => mounted.Name).ToList();
            var isFirst = !claimed.Overlaps(names);
            claimed.UnionWith(names);
            return isFirst;
        });
    }

    private static bool HaveSamePenalties(ServiceTask a, ServiceTask b) =>
        ReferenceEquals(a.Penalties, b.Penalties) || (a.Penalties ?? []).SequenceEqual(b.Penalties ?? []);

    /// <summary>
    /// Oldest first. But pinned tasks come before all others, so that no other task takes the resources that their predecessors have freed.
    /// </summary>
    private static SchedulingGroup[] Order(ClusterState state, IReadOnlyList<ServiceTask> waiting, DateTimeOffset now)
    {
        var groups = waiting.Select(task => SchedulingGroup.For(state, task, now)).ToArray();
        Array.Sort(groups, static (a, b) =>
            (a.Pin is null) != (b.Pin is null) ? (a.Pin is null ? 1 : -1)
            : a.Task.CreatedAt != b.Task.CreatedAt ? a.Task.CreatedAt.CompareTo(b.Task.CreatedAt)
            : a.Service != b.Service ? a.Service.CompareTo(b.Service)
            : a.Task.Slot != b.Task.Slot ? a.Task.Slot.CompareTo(b.Task.Slot)
            : a.Task.Id.CompareTo(b.Task.Id));
        return AffinityRules.AreUsed(state)
            ? [.. groups.OrderBy(group => group.Pin is null).ThenBy(group => AffinityRules.Rank(state, group.Task))]
            : groups;
    }
}
