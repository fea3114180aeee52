using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>
/// The tasks that wait for their addresses, or those that wait for a node, in groups of tasks that get the same verdict. A group sleeps
/// once it was asked. It wakes when one of its tasks changes, as each does that gets what it waits for, or when the resource changes. So
/// 100,000 tasks that fit nowhere cost nothing.
/// </summary>
internal sealed class WaitingTasks
{
    /// <summary>The fewest tasks that a group gets of a turn, so that filtering the nodes for the group is worth its cost.</summary>
    private const int MinShare = 50;

    private static readonly ComparisonBy<ServiceTask> OldestFirst = new(static (a, b) =>
        a.CreatedAt != b.CreatedAt ? a.CreatedAt.CompareTo(b.CreatedAt)
        : a.Slot != b.Slot ? a.Slot.CompareTo(b.Slot)
        : a.Id.CompareTo(b.Id));

    private readonly Dictionary<TaskId, (ServiceTask Task, Group Group)> tasks = [];
    private readonly Dictionary<object, Group> groups = [];
    private readonly HashSet<Group> asleep = [];
    private readonly LinkedList<Group> awake = [];

    internal bool HasWork => awake.Count > 0;

    internal bool Has(ServiceTask task) => tasks.TryGetValue(task.Id, out var known) && ReferenceEquals(known.Task, task);

    /// <param name="key">Equal for the tasks of a group.</param>
    internal void Add(ServiceTask task, object key)
    {
        if (!groups.TryGetValue(key, out var group))
            groups[key] = group = new(key);
        tasks.Add(task.Id, (task, group));
        group.Tasks.Add(task);
        Wake(group);
    }

    internal void Remove(TaskId id)
    {
        if (!tasks.Remove(id, out var known))
            return;
        var group = known.Group;
        group.Tasks.Remove(known.Task);
        Wake(group);
        if (group.Tasks.Count > 0)
            return;
        awake.Remove(group.Position!);
        groups.Remove(group.Key);
    }

    internal void WakeAll()
    {
        foreach (var group in asleep)
            group.Position = awake.AddLast(group);
        asleep.Clear();
    }

    /// <summary>
    /// Returns the oldest tasks of the groups that have been awake longest, in equal shares, and puts these groups to sleep.
    /// </summary>
    internal List<ServiceTask> Take(int max)
    {
        var asked = new List<Group>();
        for (var reserved = 0; reserved < max && awake.First?.Value is { } group; reserved += Math.Min(group.Tasks.Count, MinShare))
        {
            awake.RemoveFirst();
            group.Position = null;
            asleep.Add(group);
            asked.Add(group);
        }

        // Small groups come first, and leave the rest of their shares to the large ones.
        var taken = new List<ServiceTask>();
        var left = asked.Count;
        foreach (var group in asked.OrderBy(g => g.Tasks.Count))
            taken.AddRange(group.Tasks.Take(Math.Max(1, (max - taken.Count) / left--)));
        return taken;
    }

    private void Wake(Group group)
    {
        asleep.Remove(group);
        group.Position ??= awake.AddLast(group);
    }

    private sealed class Group(object key)
    {
        internal object Key => key;
        internal SortedSet<ServiceTask> Tasks { get; } = new(OldestFirst);

        /// <summary>Null while it sleeps.</summary>
        internal LinkedListNode<Group>? Position { get; set; }
    }
}
