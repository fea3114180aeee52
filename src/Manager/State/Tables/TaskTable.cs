using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// All tasks, with indexes by service and slot, node, network and state. It is immutable, and its indexes are never stored. It is not
/// enumerable: a pass over all tasks is spelled <see cref="Scan"/>.
/// </summary>
public sealed record TaskTable
{
    private BTreeMap<TaskId, ServiceTask> ById { get; init; } = BTreeMap<TaskId, ServiceTask>.Empty;

    internal static TaskTable Empty { get; } = new();

    public int Count => ById.Count;

    internal BTreeMap<ServiceId, ServiceTasks> ByService { get; private init; } = BTreeMap<ServiceId, ServiceTasks>.Empty;
    internal BTreeMap<NodeId, NodeTasks> ByNode { get; private init; } = BTreeMap<NodeId, NodeTasks>.Empty;
    internal BTreeMap<NetworkId, NetworkTasks> ByNetwork { get; private init; } = BTreeMap<NetworkId, NetworkTasks>.Empty;

    /// <summary>The tasks that occupy a node, under each of their cluster volumes.</summary>
    internal BTreeMap<AttachedTaskKey, ServiceTask> ByVolume { get; private init; } = BTreeMap<AttachedTaskKey, ServiceTask>.Empty;

    /// <summary>The number of tasks in each observed state, by the number of the <see cref="TaskState"/>.</summary>
    internal BTreeMap<int, int> ByState { get; private init; } = BTreeMap<int, int>.Empty;

    /// <summary>If set, counts the tasks that are read from this table and from all that are made from it.</summary>
    internal Counter? Reads { get; init; }

    public ServiceTask this[TaskId id] => Find(id) ?? throw new KeyNotFoundException($"no task {id}");

    public bool ContainsKey(TaskId id) => ById.ContainsKey(id);

    public ServiceTask? Find(TaskId id) => TryGetValue(id, out var task) ? task : null;

    public bool TryGetValue(TaskId id, [MaybeNullWhen(false)] out ServiceTask task)
    {
        Reads?.Add();
        return ById.TryGetValue(id, out task);
    }

    /// <summary>Every task, in the order of the ids. There may be millions: only for callers whose result needs all of them.</summary>
    public IEnumerable<ServiceTask> Scan() => Counted(ById.Values);

    /// <summary>The tasks whose id begins with the text.</summary>
    internal IEnumerable<ServiceTask> WithIdPrefix(string prefix) =>
        Counted(ById.From(new(prefix)).Select(t => t.Value).TakeWhile(t => t.Id.Value.StartsWith(prefix, StringComparison.Ordinal)));

    /// <summary>Oldest first.</summary>
    internal ImmutableArray<ServiceTask> InSlot(ServiceId service, SlotId slot)
    {
        var tasks = IndexFor(service).Slots.GetValueOrDefault(slot, []);
        Reads?.Add(tasks.Length);
        return tasks;
    }

    /// <summary>By slot, and oldest first within a slot.</summary>
    internal IEnumerable<ServiceTask> OfService(ServiceId service) => Counted(IndexFor(service).Slots.Values.SelectMany(slot => slot));

    /// <summary>
    /// In the order of the ids. A task of a global service is on its node from its creation, others from their placement.
    /// </summary>
    internal IEnumerable<ServiceTask> OnNode(NodeId node) => Counted(IndexFor(node).Tasks.Values);

    internal IEnumerable<ServiceTask> WithHostPortsOn(NodeId node) => Counted(IndexFor(node).WithHostPorts.Values);

    internal IEnumerable<ServiceTask> WithResourcesOn(NodeId node) => Counted(IndexFor(node).WithResources.Values);

    internal IEnumerable<ServiceTask> UsersOf(string clusterVolume) => Counted(
        ByVolume.From(new(clusterVolume, new(""))).TakeWhile(entry => entry.Key.Volume == clusterVolume).Select(entry => entry.Value));

    internal ServiceTasks IndexFor(ServiceId service) => ByService.GetValueOrDefault(service) ?? ServiceTasks.Empty;

    internal NodeTasks IndexFor(NodeId node) => ByNode.GetValueOrDefault(node) ?? NodeTasks.Empty;

    internal NetworkTasks IndexFor(NetworkId network) => ByNetwork.GetValueOrDefault(network) ?? NetworkTasks.Empty;

    /// <summary>The tasks that differ from those of another table. The cost follows their number.</summary>
    internal IEnumerable<EntryChange<TaskId, ServiceTask>> ChangesSince(TaskTable earlier) => Counted(ById.ChangesSince(earlier.ById));

    internal TaskTable SetItems(IEnumerable<ServiceTask> tasks) => Edit(tasks.Select(t => KeyValuePair.Create(t.Id, (ServiceTask?)t)));

    /// <summary>Returns the table with each task set, or removed if it is null. This is the only place that changes the indexes.</summary>
    internal TaskTable Edit(IEnumerable<KeyValuePair<TaskId, ServiceTask?>> edits)
    {
        var batch = new EditBatch();
        var (byId, byService, byNode, byNetwork, byVolume, byState) = (ById, ByService, ByNode, ByNetwork, ByVolume, ByState);
        foreach (var (id, after) in edits)
        {
            var before = byId.GetValueOrDefault(id);
            if ((after ?? before) is not { } task)
                continue;
            AssertSameIdentity(before, after);
            byId = byId.SetOrRemove(id, after, batch);
            var ofService = byService.GetValueOrDefault(task.ServiceId) ?? ServiceTasks.Empty;
            byService = byService.SetOrRemove(task.ServiceId, ofService.With(before, after, batch), batch);
            if (HasNode(task))
            {
                var onNode = byNode.GetValueOrDefault(task.NodeId) ?? NodeTasks.Empty;
                byNode = byNode.SetOrRemove(task.NodeId, onNode.With(HasNode(before) ? before : null, after, batch), batch);
            }

            if (!ReferenceEquals(before?.NetworksAttachments, after?.NetworksAttachments) || before?.IsGone != after?.IsGone)
                byNetwork = Attach(Attach(byNetwork, before, -1, batch), after, 1, batch);
            for (var i = 0; i < task.Volumes?.Count; i++)
                byVolume = byVolume.SetOrRemove(new(task.Volumes[i].Id, id), after is { OccupiesNode: true } ? after : null, batch);
            byState = before is null ? byState : byState.AddCount((int)before.Status.State, -1, batch);
            byState = after is null ? byState : byState.AddCount((int)after.Status.State, 1, batch);
        }

        return byId == ById ? this : this with
        {
            ById = byId, ByService = byService, ByNode = byNode, ByNetwork = byNetwork, ByVolume = byVolume, ByState = byState,
        };
    }

    private static bool HasNode([NotNullWhen(true)] ServiceTask? task) => task?.NodeId.Value is { Length: > 0 };

    private static void AssertSameIdentity(ServiceTask? before, ServiceTask? after)
    {
        if (before is null || after is null)
            return;
        Invariant.Assert(
            before.ServiceId == after.ServiceId && SlotId.For(before) == SlotId.For(after) && before.CreatedAt == after.CreatedAt,
            "a task keeps its service, its slot and its creation time");
        Invariant.Assert(!HasNode(before) || before.NodeId == after.NodeId, "a task keeps its node");
    }

    private static BTreeMap<NetworkId, NetworkTasks> Attach(
        BTreeMap<NetworkId, NetworkTasks> networks, ServiceTask? task, int sign, EditBatch batch)
    {
        for (var i = 0; i < task?.NetworksAttachments.Count; i++)
        {
            var attachment = task.NetworksAttachments[i];
            var index = networks.GetValueOrDefault(attachment.NetworkId) ?? NetworkTasks.Empty;
            networks = networks.SetOrRemove(attachment.NetworkId, index.With(task, attachment, sign, batch), batch);
        }

        return networks;
    }

    private IEnumerable<T> Counted<T>(IEnumerable<T> tasks) => Reads is not { } reads ? tasks : tasks.Select(task =>
    {
        reads.Add();
        return task;
    });
}
