using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Rebalancing;

/// <summary>Several services under the newest rules, on nodes that take one step with each task and volume in each second.</summary>
internal sealed class PlacementScene
{
    private readonly Dictionary<ServiceId, int> minServing = [];

    internal PlacementScene(int nodes)
    {
        Scene = new(nodes, new() { Id = "swarm", Spec = new() { Orchestration = new() { VolumeData = VolumeDataMode.Follow } } });
    }

    internal Scene Scene { get; }
    internal ClusterState State => Scene.State;
    internal IReadOnlyList<RebalanceMove> Moves => State.Rebalance!.Moves;

    /// <summary>The state that a node reports for a task instead of the next one; null: the task behaves.</summary>
    internal Func<ServiceTask, TaskState?> Fault { get; set; } = _ => null;

    /// <summary>No copy of a volume arrives.</summary>
    internal bool CopiesFail { get; set; }

    /// <summary>No primary confirms that the server of its shared folder has stopped.</summary>
    internal bool ServersHang { get; set; }

    /// <summary>The most moves that were in progress at once.</summary>
    internal int MaxMoving { get; private set; }

    /// <summary>The most tasks of one slot that ran at once.</summary>
    internal int MaxRunningInSlot { get; private set; }

    internal static NodeId Id(int node) => new($"node-{node}");

    internal static ServiceSpec With(ServiceSpec spec, Func<TaskSpec, TaskSpec> change) =>
        spec with { TaskTemplate = change(spec.TaskTemplate) };

    internal static ServiceSpec Mounting(ServiceSpec spec, string source, string type = "volume", params (string, string)[] labels)
    {
        var options = labels.Length == 0 ? null : new VolumeOptions { Labels = labels.ToDictionary(StringComparer.Ordinal) };
        Mount mount = new() { Type = type, Source = source, Target = "/data", VolumeOptions = options };
        return With(spec, task => task with { ContainerSpec = task.ContainerSpec! with { Mounts = [mount] } });
    }

    internal static ServiceSpec Reserving(ServiceSpec spec, long mebibytes) =>
        With(spec, task => task with { Resources = new() { Reservations = new() { MemoryBytes = mebibytes << 20 } } });

    internal static ServiceSpec Placed(ServiceSpec spec, Placement placement) => With(spec, task => task with { Placement = placement });

    internal Service Named(string name) => State.ServiceIndex.Named(name)!;

    internal Refusal? Do(Command command) => Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal;

    internal void Run(params ServiceSpec[] specs)
    {
        foreach (var spec in specs)
            Assert.Null(Do(new CreateService(new(Scene.Ids.Next()), spec) { At = Scene.Now }));
        Pass(6);
        minServing.Clear();
    }

    internal void Join(params int[] nodes)
    {
        foreach (var node in nodes)
            Assert.Null(Do(new JoinNode(Scene.NodeOf(node)) { At = Scene.Now }));
    }

    internal void SetNode(int number, Func<NodeSpec, NodeSpec> change) =>
        Assert.Null(Do(new UpdateNode(Id(number), State.Nodes[Id(number)].Version.Index, change(State.Nodes[Id(number)].Spec))
        {
            At = Scene.Now,
        }));

    internal void SetZone(int node, string zone) =>
        SetNode(node, spec => spec with { Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["zone"] = zone } });

    internal void Cut(int node) => Do(new SetNodeState(Id(node), NodeState.Down, "silent", Scene.Now) { At = Scene.Now });

    internal void Heal(int node) => Do(new RegisterNode(Id(node), State.Nodes[Id(node)].Description!, "") { At = Scene.Now });

    internal RebalanceDryRun Preview(bool withData = false) =>
        RebalancePlan.Plan(State, new() { WithData = withData }, Scene.Now, Scene.Ids);

    internal void Begin(bool withData = false) =>
        Assert.Null(Do(new BeginRebalance(Scene.Ids.Next(), Preview(withData).Moves, IsAutomatic: false) { At = Scene.Now }));

    internal void Finish()
    {
        for (var seconds = 0; State.Rebalance!.IsActive; seconds++)
        {
            Assert.True(seconds < 1000, string.Join('\n', Moves));
            Pass(1);
        }
    }

    /// <summary>The numbers of the service's serving tasks on the nodes, in their order.</summary>
    internal int[] Spread(string? service = null) =>
    [
        .. State.Nodes.Keys.Select(node => State.Tasks.OnNode(node).Count(t => t.IsServing && (service ?? t.ServiceName) == t.ServiceName)),
    ];

    /// <summary>The fewest tasks that served since the last <see cref="Run"/>.</summary>
    internal int MinServing(string service) => minServing[Named(service).Id];

    internal void Pass(int seconds)
    {
        Settle();
        for (var i = 0; i < seconds; i++)
        {
            Scene.Advance(1);
            var reports =
                from task in Scene.Tasks
                where task.OccupiesNode && IsUp(task.NodeId)
                let next = !task.IsLive ? TaskState.Shutdown
                    : Fault(task) ?? (task.Status.State < TaskState.Ready ? TaskState.Ready : task.DesiredState)
                where next != task.Status.State
                select new NodeReport(task.NodeId, [new() { TaskId = task.Id, Status = new() { State = next, Timestamp = Scene.Now } }]);
            Do(new ReportTasks([.. reports]) { At = Scene.Now });
            foreach (var volume in State.Volumes.Values.Where(volume => IsUp(volume.Primary)))
                Scene.Report(volume, Status(volume));
            Settle();
        }
    }

    private bool IsUp(NodeId node) => State.Nodes[node].Status.State == NodeState.Ready;

    private VolumeStatus Status(OwnedVolume volume) => volume.Status with
    {
        ActiveEpoch = volume.Epoch, IsServerStopped = !ServersHang && volume is { Share: not null, Reset: not null },
        Standbys = [.. volume.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = volume.Epoch, SnapshotTime = Scene.Now })],
        Move = volume.Move is not { } move ? null
            : CopiesFail ? new() { Number = move.Number, Error = "no space" }
            : new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal },
    };

    private void Settle()
    {
        Scene.Settle(ApplyRules.Newest);
        MaxMoving = Math.Max(MaxMoving, State.Rebalance?.Moves.Count(move => move.State == RebalanceMoveState.Moving) ?? 0);
        var running = Scene.Tasks.Where(task => task.Status.State == TaskState.Running).CountBy(task => (task.ServiceId, task.Slot));
        MaxRunningInSlot = running.Select(slot => slot.Value).Append(MaxRunningInSlot).Max();
        foreach (var id in State.Services.Keys)
            minServing[id] = Math.Min(minServing.GetValueOrDefault(id, int.MaxValue), State.Tasks.IndexFor(id).Counts.Serving);
    }
}
