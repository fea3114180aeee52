using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The index of one service's tasks. Tasks are read through <see cref="TaskTable"/>, which counts the reads.</summary>
internal sealed record ServiceTasks
{
    internal static ServiceTasks Empty { get; } = new();

    /// <summary>The tasks of each slot, oldest first.</summary>
    internal BTreeMap<SlotId, ImmutableArray<ServiceTask>> Slots { get; private init; } =
        BTreeMap<SlotId, ImmutableArray<ServiceTask>>.Empty;

    internal TaskCounts Counts { get; private init; }

    /// <summary>In no defined order: it depends on the edits that led here.</summary>
    internal ImmutableArray<TemplateCounts> Templates { get; private init; } = [];

    /// <summary>The number of live tasks that occupy each node.</summary>
    internal BTreeMap<NodeId, int> LiveByNode { get; private init; } = BTreeMap<NodeId, int>.Empty;

    /// <summary>The part of <see cref="LiveByNode"/> whose slots have a newer live task, which is to take their place.</summary>
    internal BTreeMap<NodeId, int> LeavingByNode { get; private init; } = BTreeMap<NodeId, int>.Empty;

    /// <summary>The number of slots with a task that is not being removed. Their numbers can have gaps.</summary>
    internal int HeldSlots { get; private init; }

    /// <summary>The slots with a task that awaits its handover and evicts tasks of other slots.</summary>
    internal BTreeMap<SlotId, int> EvictingSlots { get; private init; } = BTreeMap<SlotId, int>.Empty;

    /// <summary>The number of tasks on each network that are not gone.</summary>
    internal BTreeMap<NetworkId, int> ByNetwork { get; private init; } = BTreeMap<NetworkId, int>.Empty;

    /// <summary>The slots with tasks that wait for their start: their desired state is ready.</summary>
    internal BTreeMap<SlotId, int> PreparedSlots { get; private init; } = BTreeMap<SlotId, int>.Empty;

    /// <summary>The slots with tasks that have an error.</summary>
    internal BTreeMap<SlotId, int> SlotsWithErrors { get; private init; } = BTreeMap<SlotId, int>.Empty;

    /// <summary>Returns the index with one task added, changed or removed; null if no task is left.</summary>
    internal ServiceTasks? With(ServiceTask? before, ServiceTask? after, EditBatch batch)
    {
        var slot = SlotId.For(after ?? before!);
        var old = Slots.GetValueOrDefault(slot, []);
        var tasks = Replace(old, before, after);
        if (tasks.IsEmpty && Slots.Count == 1)
            return null;
        var counts = Counts;
        var templates = after is not null && Find(Templates.AsSpan(), after) < 0
            ? [.. Templates, new(after.Spec, after.JobIteration?.Index, default, 0, 0)]
            : Templates.AsSpan().ToArray();
        if (before is not null)
            counts = CountTask(counts, templates, before, -1);
        if (after is not null)
            counts = CountTask(counts, templates, after, 1);
        CountSlot(templates, old, -1);
        CountSlot(templates, tasks, 1);
        return new()
        {
            Slots = tasks.IsEmpty ? Slots.Remove(slot, batch) : Slots.SetItem(slot, tasks, batch),
            Counts = counts,
            Templates = ImmutableCollectionsMarshal.AsImmutableArray(templates).RemoveAll(static t => t.Tasks.All == 0),
            LiveByNode = Count(LiveByNode, static t => t.IsLive && t.OccupiesNode ? t.NodeId : null, before, after, batch),
            LeavingByNode = CountLeaving(CountLeaving(LeavingByNode, old, -1, batch), tasks, 1, batch),
            HeldSlots = HeldSlots - (IsHeld(old) ? 1 : 0) + (IsHeld(tasks) ? 1 : 0),
            EvictingSlots = Count(
                EvictingSlots, static t => t is { AwaitsHandover: true, Handover.Evicts.Count: > 0 } ? SlotId.For(t) : null, before, after,
                batch),
            ByNetwork = CountNetworks(before, after, batch),
            PreparedSlots =
                Count(PreparedSlots, static t => t.DesiredState == TaskState.Ready ? SlotId.For(t) : null, before, after, batch),
            SlotsWithErrors =
                Count(SlotsWithErrors, static t => t.Status.Err is { Length: > 0 } ? SlotId.For(t) : null, before, after, batch),
        };
    }

    /// <summary>See <see cref="HeldSlots"/>.</summary>
    internal static bool IsHeld(ImmutableArray<ServiceTask> slot) => slot.Any(static t => t.DesiredState < TaskState.Remove);

    private static BTreeMap<NodeId, int> CountLeaving(
        BTreeMap<NodeId, int> counts, ImmutableArray<ServiceTask> slot, int sign, EditBatch batch)
    {
        var hasNewer = false;
        for (var i = slot.Length - 1; i >= 0; i--)
        {
            if (hasNewer && slot[i] is { IsLive: true, OccupiesNode: true })
                counts = counts.AddCount(slot[i].NodeId, sign, batch);
            hasNewer |= slot[i].IsLive;
        }

        return counts;
    }

    private static ImmutableArray<ServiceTask> Replace(ImmutableArray<ServiceTask> tasks, ServiceTask? before, ServiceTask? after)
    {
        var at = 0;
        while (at < tasks.Length && IsOlder(tasks[at], before ?? after!))
            at++;
        if (before is null)
            return tasks.Insert(at, after!);
        Invariant.Assert(at < tasks.Length && ReferenceEquals(tasks[at], before), "a stored task is in its slot");
        return after is null ? tasks.RemoveAt(at) : tasks.SetItem(at, after);
    }

    private static bool IsOlder(ServiceTask a, ServiceTask b) =>
        a.CreatedAt != b.CreatedAt ? a.CreatedAt < b.CreatedAt : a.Id.CompareTo(b.Id) < 0;

    private static BTreeMap<TKey, int> Count<TKey>(
        BTreeMap<TKey, int> counts, Func<ServiceTask, TKey?> key, ServiceTask? before, ServiceTask? after, EditBatch batch)
        where TKey : struct, IComparable<TKey>
    {
        var (old, now) = (before is null ? null : key(before), after is null ? null : key(after));
        if (EqualityComparer<TKey?>.Default.Equals(old, now))
            return counts;
        counts = old is { } left ? counts.AddCount(left, -1, batch) : counts;
        return now is { } entered ? counts.AddCount(entered, 1, batch) : counts;
    }

    /// <summary>Counts the task for its template, and returns the service's counts with it.</summary>
    private static TaskCounts CountTask(TaskCounts counts, Span<TemplateCounts> templates, ServiceTask task, int sign)
    {
        ref var template = ref templates[Find(templates, task)];
        template = template with { Tasks = template.Tasks.Add(task, sign) };
        return counts.Add(task, sign);
    }

    private static void CountSlot(Span<TemplateCounts> templates, ImmutableArray<ServiceTask> slot, int sign)
    {
        if (slot is not [.., var newest])
            return;
        ref var template = ref templates[Find(templates, newest)];
        var completed = newest.Status is { State: TaskState.Complete, IsRecycled: false } ? sign : 0;
        var done = Completion.IsDone(newest) && !slot.Any(static t => t.IsLive) ? sign : 0;
        template = template with
        {
            Slots = template.Slots + sign, CompletedSlots = template.CompletedSlots + completed, DoneSlots = template.DoneSlots + done,
        };
    }

    private static int Find(ReadOnlySpan<TemplateCounts> templates, ServiceTask task)
    {
        var at = templates.Length - 1;
        while (at >= 0 && !(ReferenceEquals(templates[at].Template, task.Spec) && templates[at].JobIteration == task.JobIteration?.Index))
            at--;
        return at;
    }

    private BTreeMap<NetworkId, int> CountNetworks(ServiceTask? before, ServiceTask? after, EditBatch batch)
    {
        var old = before is null || before.IsGone ? [] : before.NetworksAttachments;
        var now = after is null || after.IsGone ? [] : after.NetworksAttachments;
        var counts = ByNetwork;
        if (ReferenceEquals(old, now))
            return counts;
        for (var i = 0; i < old.Count; i++)
            counts = counts.AddCount(old[i].NetworkId, -1, batch);
        for (var i = 0; i < now.Count; i++)
            counts = counts.AddCount(now[i].NetworkId, 1, batch);
        return counts;
    }
}
