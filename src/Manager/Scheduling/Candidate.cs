using Orchestrator.Manager.Preemption.Scheduling;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Scheduling;

/// <summary>A candidate node for the scheduler: its free resources and host ports, after the placements of the current plan.</summary>
/// <param name="number">Counts the candidates of the set from 0, as an index into arrays.</param>
/// <param name="usage">The sums over the tasks that occupy the node in the state.</param>
internal sealed class Candidate(CandidateSet set, int number, Node node, NodeUsage usage)
{
    private long reservedNanoCpus = usage.NanoCpus;
    private long reservedMemory = usage.MemoryBytes;
    private bool usesHostPorts = usage.HostPorts > 0;

    internal int Number { get; } = number;
    internal Node Node { get; } = node;
    internal bool IsAvailable { get; } = node.TakesTasks;

    /// <summary>The node has a condition for which it comes last.</summary>
    internal bool IsImpaired { get; } =
        node.Status.Conditions.Count > 0 && node.Status.Conditions.Any(condition => ConditionTypes.ImpairsTasks(condition.Type));

    /// <summary>Null unless the node has preemptors that have not started.</summary>
    internal SharedRoom? Shared { private get; init; }

    internal long FreeNanoCpus => (Node.Description?.Resources.NanoCpus ?? 0) - reservedNanoCpus + (Shared?.NanoCpus ?? 0);
    internal long FreeMemory => (Node.Description?.Resources.MemoryBytes ?? 0) - reservedMemory + (Shared?.MemoryBytes ?? 0);

    /// <summary>Tasks meant to run here. One that has to stop keeps its resources until it has ended, but is not counted.</summary>
    internal int Tasks { get; private set; } = usage.LiveTasks;

    private PortSet HostPorts => field ??= set.ReadHostPorts(Node.Id);

    /// <summary>By task, because during a handover the old task and the prepared one hold the same units.</summary>
    private Dictionary<TaskId, IReadOnlyList<GenericResource>> Resources => field ??= set.ReadResources(Node.Id);

    /// <summary>The free units that meet the demands; null if there are too few.</summary>
    internal IReadOnlyList<GenericResource>? ChooseResources(IReadOnlyList<ResourceDemand> demands) => GenericResourcePlan.Assign(
        demands, Node.Description?.Resources.GenericResources ?? [], Resources.Values.SelectMany(units => units));

    /// <summary>The units that <see cref="Add"/> has chosen for the task; null if it needs none.</summary>
    internal IReadOnlyList<GenericResource>? ResourcesOf(ServiceTask task) =>
        ResourceDemand.AreIn(task.Spec) && Resources.GetValueOrDefault(task.Id) is [_, ..] units ? units : null;

    internal bool HasAnyHostPort(IReadOnlyList<PortConfig> ports) => usesHostPorts && ports.Any(HostPorts.ConflictsWith);

    internal bool Passes(ServiceTask task) => set.FilterFor(task).FindRefusal(this, set.CountsOf(task.ServiceId).On(this)) is null;

    /// <summary>The memory that the node would lack with the task, by the measurements; 0 if it has the memory.</summary>
    internal long MemoryShortage(ServiceTask task) => set.Memory?.Shortage(this, TaskMemory.Estimate(set.State, task)) ?? 0;

    /// <summary>The same for tasks of this estimated size.</summary>
    internal long MemoryShortage(long bytes) => set.Memory?.Shortage(this, bytes) ?? 0;

    /// <summary>The message of the first filter that refuses the task here; null if it passes.</summary>
    internal string? ExplainRefusal(ServiceTask task) =>
        set.FilterFor(task).FindRefusal(this, set.CountsOf(task.ServiceId).On(this)) is { } filter
            ? Filter.All[filter].Explain(task, [Node]) + Filter.All[filter].Details?.Invoke(task, [Node], set)
            : null;

    /// <summary>Whether the task passes once these live tasks of the node have ended.</summary>
    internal bool PassesInsteadOf(ServiceTask task, IReadOnlyList<ServiceTask> old)
    {
        foreach (var other in old)
            Remove(other);
        var passes = Passes(task);
        foreach (var other in old)
            Add(other);
        return passes;
    }

    /// <summary>As <see cref="Add"/>, for a task that starts after these have ended, and so may get their generic resources.</summary>
    internal void AddInsteadOf(ServiceTask task, IReadOnlyList<ServiceTask> old)
    {
        foreach (var other in old)
            Remove(other);
        Add(task);
        foreach (var other in old)
            Add(other);
    }

    /// <summary>Leaves tasks that are about to be replaced out of <see cref="Tasks"/>. They keep their resources.</summary>
    internal void Discount(int leaving) => Tasks -= leaving;

    /// <summary>Counts a task that is meant to run here.</summary>
    internal void Add(ServiceTask task)
    {
        Count(task, 1);
        for (var i = 0; i < task.HostPorts.Count; i++)
            HostPorts.Add(task.HostPorts[i]);
        usesHostPorts |= task.HostPorts.Count > 0;
        if (ResourceDemand.AreIn(task.Spec))
        {
            var isHere = task.OccupiesNode && task.NodeId == Node.Id;
            Resources[task.Id] = (isHere ? task.AssignedGenericResources : ChooseResources(ResourceDemand.From(task.Spec))) ?? [];
        }
    }

    /// <summary>The opposite of <see cref="Add"/>. It also takes a task that occupies the node in the state.</summary>
    internal void Remove(ServiceTask task)
    {
        Count(task, -1);
        foreach (var port in task.HostPorts)
            HostPorts.Remove(port);
        if (ResourceDemand.AreIn(task.Spec))
            Resources.Remove(task.Id);
    }

    private void Count(ServiceTask task, int sign)
    {
        Invariant.Assert(set.IsCounted(task), "the scheduler moves only tasks whose resources it counts");
        var reserved = task.Spec.Resources?.Reservations;
        reservedNanoCpus += sign * (reserved?.NanoCpus ?? 0);
        reservedMemory += sign * (reserved?.MemoryBytes ?? 0);
        Shared?.Count(task, sign);
        if (!task.IsLive)
            return;
        set.Memory?.Add(this, sign * TaskMemory.Estimate(set.State, task));
        Tasks += sign;
        set.CountsOf(task.ServiceId).Add(this, sign);
    }
}
