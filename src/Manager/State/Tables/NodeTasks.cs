using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The sums over the tasks that occupy a node.</summary>
/// <param name="LiveTasks">A task that has to stop keeps its resources until it has ended, but is not counted here.</param>
/// <param name="HostPorts">The number of ports that the tasks publish in host mode.</param>
/// <param name="ResourceHolders">The number of tasks that hold generic resources.</param>
internal readonly record struct NodeUsage(long NanoCpus, long MemoryBytes, int LiveTasks, int HostPorts, int ResourceHolders)
{
    /// <param name="sign">1 to add the task, -1 to take it out.</param>
    internal NodeUsage Add(ServiceTask? task, int sign) => task is null || !task.OccupiesNode ? this : new(
        NanoCpus + (sign * (task.Spec.Resources?.Reservations?.NanoCpus ?? 0)),
        MemoryBytes + (sign * (task.Spec.Resources?.Reservations?.MemoryBytes ?? 0)),
        LiveTasks + (task.IsLive ? sign : 0),
        HostPorts + (sign * task.HostPorts.Count),
        ResourceHolders + (task.AssignedGenericResources is null ? 0 : sign));
}

/// <summary>The index of the tasks that name one node, in whatever state. The node may have been removed.</summary>
internal sealed record NodeTasks(BTreeMap<TaskId, ServiceTask> Tasks, NodeUsage Usage)
{
    internal static NodeTasks Empty { get; } = new(BTreeMap<TaskId, ServiceTask>.Empty, default);

    /// <summary>The part of <see cref="Usage"/> that is left when the tasks that have to stop have ended.</summary>
    internal NodeUsage LiveUsage { get; private init; }

    /// <summary>The tasks that occupy the node and publish ports in host mode.</summary>
    internal BTreeMap<TaskId, ServiceTask> WithHostPorts { get; private init; } = BTreeMap<TaskId, ServiceTask>.Empty;

    /// <summary>The tasks that occupy the node and hold generic resources.</summary>
    internal BTreeMap<TaskId, ServiceTask> WithResources { get; private init; } = BTreeMap<TaskId, ServiceTask>.Empty;

    /// <summary>The tasks that occupy the node, have victims there, and have not been started.</summary>
    internal BTreeMap<TaskId, ServiceTask> Preemptors { get; private init; } = BTreeMap<TaskId, ServiceTask>.Empty;

    /// <summary>Returns the index with one task added, changed or removed; null if no task is left.</summary>
    internal NodeTasks? With(ServiceTask? before, ServiceTask? after, EditBatch batch)
    {
        var id = (after ?? before)!.Id;
        var next = new NodeTasks(Tasks.SetOrRemove(id, after, batch), Usage.Add(before, -1).Add(after, 1))
        {
            LiveUsage = LiveUsage.Add(before is { IsLive: true } ? before : null, -1).Add(after is { IsLive: true } ? after : null, 1),
            WithHostPorts = WithHostPorts.SetOrRemove(id, after is { OccupiesNode: true, HostPorts.Count: > 0 } ? after : null, batch),
            WithResources = WithResources.SetOrRemove(
                id, after is { OccupiesNode: true, AssignedGenericResources: not null } ? after : null, batch),
            Preemptors = Preemptors.SetOrRemove(
                id, after is { Preempts: not null, OccupiesNode: true, DesiredState: TaskState.Ready } ? after : null, batch),
        };
        Invariant.Assert(next.Usage.LiveTasks >= 0 && next.Usage.LiveTasks <= next.Tasks.Count, "a node's live tasks are among its tasks");
        Invariant.Assert(next.Tasks.Count > 0 || next.Usage == default, "a node without tasks has no usage");
        return next.Tasks.Count == 0 ? null : next;
    }
}
