using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Scheduling;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Scheduling;

/// <summary>
/// The candidates of one state. Each is made from the indexes when it is first asked for, so a task with a fixed node costs the same in
/// every cluster. Used for one plan.
/// </summary>
internal sealed class CandidateSet
{
    private readonly bool countsStopping;
    private readonly Dictionary<NodeId, Candidate> found = [];
    private readonly Dictionary<ServiceId, ServiceCounts> services = [];
    private Candidate[]? all;
    private NodeFilter? lastFilter;

    private CandidateSet(ClusterState state, bool countsStopping)
    {
        (State, this.countsStopping) = (state, countsStopping);
        Networks = new(state, IsCounted);
        Memory = state.MeasuredNodes.Count > 0 ? new(state) : null;
    }

    internal ClusterState State { get; }
    internal NetworkFit Networks { get; }
    internal ClusterVolumeFit ClusterVolumes => field ??= new(State);
    internal NodeCache Cache { get; } = new();

    /// <summary>Null while no node is measured.</summary>
    internal MemoryFit? Memory { get; }

    /// <summary>The question is whether a node could take over. The services that a task runs with may be elsewhere by then.</summary>
    internal bool IsForStandby { get; private init; }

    /// <summary>In the order of the ids.</summary>
    internal Candidate[] All => all ??= BuildAll();

    internal static CandidateSet Build(ClusterState state) => new(state, countsStopping: true);

    /// <summary>The candidates as they will be when the tasks that have to stop have ended.</summary>
    internal static CandidateSet WithoutStopping(ClusterState state) => new(state, countsStopping: false);

    /// <inheritdoc cref="IsForStandby"/>
    internal static CandidateSet ForStandby(ClusterState state) => new(state, countsStopping: false) { IsForStandby = true };

    /// <summary>Null if the cluster has no such node.</summary>
    internal Candidate? Find(NodeId id)
    {
        if (found.TryGetValue(id, out var candidate) || !State.Nodes.TryGetValue(id, out var node))
            return candidate;
        return found[id] = all is null ? Create(found.Count, node, State.Tasks.IndexFor(id)) : all[Seek(id, 0)];
    }

    /// <summary>The nodes to which the filters are applied.</summary>
    internal IReadOnlyList<Candidate> Allowed(ServiceTask task, VolumePin? pin) =>
        (pin?.Node ?? task.RequiredNode) is not { Value.Length: > 0 } only ? All : Find(only) is { } candidate ? [candidate] : [];

    /// <summary>The tasks that end before this one starts, by their node. It may take their resources and host ports.</summary>
    internal IEnumerable<(Candidate Node, IReadOnlyList<ServiceTask> Old)> Predecessors(ServiceTask task, VolumePin? pin)
    {
        if (!task.AwaitsHandover)
            yield break;
        var only = pin?.Node ?? task.RequiredNode;
        var old = State.Tasks.InSlot(task.ServiceId, SlotId.For(task))
            .Concat(task.Handover!.Evicts.Select(State.Tasks.Find).OfType<ServiceTask>());
        foreach (var onNode in old.Where(t => t.IsLive && t.OccupiesNode).GroupBy(t => t.NodeId))
        {
            if ((only.Value is not { Length: > 0 } || only == onNode.Key) && Find(onNode.Key) is { } node)
                yield return (node, [.. onNode]);
        }
    }

    internal NodeFilter FilterFor(ServiceTask task) =>
        lastFilter is { } last && SchedulingGroup.HaveSameNeeds(last.Task, task) ? last : lastFilter = new(task, this);

    internal ServiceCounts CountsOf(ServiceId service) =>
        services.TryGetValue(service, out var counts) ? counts : services[service] = new(State.Tasks.IndexFor(service).LiveByNode);

    /// <summary>The ports that the state's tasks publish on the node in host mode.</summary>
    internal PortSet ReadHostPorts(NodeId node)
    {
        var ports = new PortSet();
        foreach (var port in State.Tasks.WithHostPortsOn(node).Where(IsCounted).SelectMany(task => task.HostPorts))
            ports.Add(port);
        return ports;
    }

    /// <summary>The generic resources that the state's tasks hold on the node.</summary>
    internal Dictionary<TaskId, IReadOnlyList<GenericResource>> ReadResources(NodeId node) =>
        State.Tasks.WithResourcesOn(node).Where(IsCounted).ToDictionary(task => task.Id, task => task.AssignedGenericResources!);

    /// <summary>
    /// The last position in <see cref="All"/> whose id is not above this one, or <paramref name="from"/> if no later one is. The search
    /// gallops, so a pass over ascending ids is cheap whether they are few or many.
    /// </summary>
    internal int Seek(NodeId id, int from)
    {
        var nodes = All;
        for (var step = 1; step > 0;)
        {
            var order = from + step < nodes.Length ? nodes[from + step].Node.Id.CompareTo(id) : 1;
            (from, step) = order > 0 ? (from, step / 2) : (from + step, order == 0 ? 0 : step * 2);
        }

        return from;
    }

    internal bool IsCounted(ServiceTask task) => countsStopping || task.IsLive;

    /// <param name="insteadOf">The tasks of the node that end before this one starts.</param>
    internal TaskPlacement Assign(ServiceTask task, Candidate node, IReadOnlyList<ServiceTask>? insteadOf = null)
    {
        if (insteadOf is null)
            node.Add(task);
        else
            node.AddInsteadOf(task, insteadOf);
        return new(task.Id, node.Node.Id)
        {
            ClusterVolumeIds = ClusterVolumes.Attach(task, node.Node), AssignedGenericResources = node.ResourcesOf(task),
        };
    }

    private Candidate Create(int number, Node node, NodeTasks tasks) =>
        new(this, number, node, countsStopping ? tasks.Usage : tasks.LiveUsage)
        {
            Shared = tasks.Preemptors.Count > 0 ? new(this, tasks.Preemptors.Values) : null,
        };

    /// <summary>The nodes and the index of their tasks have the same order, so one pass over both needs no search.</summary>
    private Candidate[] BuildAll()
    {
        var candidates = new Candidate[State.Nodes.Count];
        var (position, number) = (0, found.Count);
        using var index = State.Tasks.ByNode.GetEnumerator();
        var hasMore = index.MoveNext();
        foreach (var (id, node) in State.Nodes)
        {
            var tasks = NodeTasks.Empty;
            for (; hasMore && index.Current.Key.CompareTo(id) is var order and <= 0; hasMore = index.MoveNext())
                tasks = order == 0 ? index.Current.Value : tasks;
            candidates[position++] = found.TryGetValue(id, out var known) ? known : Create(number++, node, tasks);
        }

        return candidates;
    }
}
