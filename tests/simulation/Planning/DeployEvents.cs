using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The operator and the nodes of a <see cref="DeployRun"/>. An image's name says how its tasks end.</summary>
internal sealed class DeployEvents(SeededRandom random, TimeSpan skew)
{
    internal const string Missing = "missing";
    internal const string Crashing = "crashing";

    private const int Nodes = 3;

    private readonly RandomSpecs specs = new(random);

    /// <summary>These nodes reject every task, as one with a full disk does.</summary>
    private readonly HashSet<NodeId> rejecting = [];
    private int version;
    private bool isHealed;

    internal static ServiceId Id { get; } = new("web");

    internal static TimeSpan Monitor { get; } = TimeSpan.FromSeconds(5);

    /// <summary>In most runs the new task of a slot does not fit beside the old one.</summary>
    internal IEnumerable<Command> Begin(DateTimeOffset at)
    {
        yield return new InitSwarm(new() { Id = "swarm" }, RandomEvents.NewNode(0)) { At = at };
        for (var i = 1; i < Nodes; i++)
            yield return new JoinNode(RandomEvents.NewNode(i)) { At = at };
        var rollout = new UpdateConfig
        {
            Parallelism = (ulong)random.Below(3), Monitor = Monitor, Order = specs.Pick("stop-first", "stop-first", "start-first", null),
            FailureAction = specs.Pick("pause", "pause", "rollback", "continue"),
        };
        var spec = new ServiceSpec
        {
            Name = "web",
            Mode = new() { Replicated = new() { Replicas = 3 } },
            UpdateConfig = rollout,
            RollbackConfig = rollout,
            Orch = random.Chance(30) ? new() { Canary = new() { Replicas = 1, For = TimeSpan.FromSeconds(specs.Pick(0, 12)) } } : null,
            EndpointSpec = new() { Ports = random.Chance(20) ? [new() { TargetPort = 80, PublishedPort = 80, PublishMode = "host" }] : [] },
            TaskTemplate = new()
            {
                ContainerSpec = new() { Image = "good", Mounts = random.Chance(20) ? [new() { Type = "volume", Source = "v" }] : [] },
                Placement = new() { Constraints = ["node.labels.off!=yes"], MaxReplicas = specs.Pick(0UL, 0UL, 0UL, 1UL, 2UL) },
                Resources = Reserving(specs.Pick(0, 0, 330, 600)),
                RestartPolicy = new()
                {
                    Delay = TimeSpan.FromSeconds(2), MaxAttempts = specs.Pick(0UL, 0UL, 2UL), Window = TimeSpan.FromSeconds(1),
                },
            },
        };
        yield return new CreateService(Id, spec) { At = at };
    }

    /// <param name="now">The true time.</param>
    /// <param name="at">The leader's time.</param>
    internal Command Next(ClusterState state, DateTimeOffset now, DateTimeOffset at)
    {
        var service = state.Services[Id];
        var client = now + (skew * specs.Pick(-1, 1));
        return random.Below(16) switch
        {
            < 4 => Send(service, WithVersion(service.Spec, specs.Pick("good", "good", Missing, Crashing)), client),
            4 or 5 => Send(service, service.Spec, client),
            6 or 7 => Send(service, WithReplicas(service.Spec, 1 + random.Below(6)), client),
            8 => new UpdateService(Id, service.Version.Index, service.Spec, Rollback: true) { At = client },
            9 or 10 => new ControlUpdate(Id, specs.Pick(Enum.GetValues<UpdateAction>())) { At = client },
            _ => ForNode(state.Nodes[new($"node-{random.Below(Nodes)}")], at),
        };
    }

    /// <summary>The next command that ends the faults. The last one deploys a version that runs and fits.</summary>
    internal Command? Heal(ClusterState state, DateTimeOffset at)
    {
        rejecting.Clear();
        var service = state.Services[Id];
        if (state.Nodes.Values.FirstOrDefault(n => n.Status.State != NodeState.Ready) is { } down)
            return new RegisterNode(down.Id, down.Description!, "") { At = at };
        if (state.Nodes.Values.FirstOrDefault(n => n.Spec is not { Availability: NodeAvailability.Active, Labels.Count: 0 }) is { } node)
            return new UpdateNode(node.Id, node.Version.Index, new() { Role = node.Spec.Role }) { At = at };
        if (service.UpdatesPaused)
            return new ControlUpdate(Id, UpdateAction.Resume) { At = at };
        if (isHealed)
            return null;
        isHealed = true;

        // Slots whose volumes are on one node may not fit there.
        var spec = WithVersion(service.Spec, "good");
        var replicas = spec.TaskTemplate.ContainerSpec!.Mounts.Count > 0 ? 1 : Nodes;
        return Send(service, WithReplicas(spec, replicas) with { Orch = new() }, at);
    }

    /// <summary>Each node that is up takes the next step with most of its tasks, and stamps it by its own clock.</summary>
    internal List<NodeReport> Report(ClusterState state, DateTimeOffset now) =>
    [
        .. from task in state.Tasks.Scan()
           where task.OccupiesNode && state.Nodes[task.NodeId].Status.State == NodeState.Ready
           let next = Step(task)
           where next != task.Status.State && (task.Status.State == TaskState.Running || random.Chance(70))
           let status = new ServiceTaskStatus { State = next, Timestamp = now + (skew * (task.NodeId.Value[^1] - '1')) }
           select new NodeReport(task.NodeId, [new() { TaskId = task.Id, Status = status }]),
    ];

    private static bool Has(ServiceTask task, string image) => task.Spec.ContainerSpec!.Image.StartsWith(image, StringComparison.Ordinal);

    private TaskState Step(ServiceTask task) => task.Status.State switch
    {
        _ when !task.IsLive => TaskState.Shutdown,
        < TaskState.Ready => Has(task, Missing) || rejecting.Contains(task.NodeId) ? TaskState.Rejected : TaskState.Ready,
        TaskState.Running when Has(task, Crashing) || (!isHealed && random.Chance(1)) => TaskState.Failed,
        _ => task.DesiredState,
    };

    private Command ForNode(Node node, DateTimeOffset at)
    {
        if (node.Status.State == NodeState.Down || random.Chance(35))
        {
            _ = random.Chance(40) ? rejecting.Add(node.Id) : rejecting.Remove(node.Id);
            return new RegisterNode(node.Id, node.Description!, "")
            {
                At = at, Conditions = random.Chance(30) ? [new() { Type = ConditionTypes.TunnelDown }] : [],
            };
        }

        if (random.Chance(25))
            return new SetNodeState(node.Id, NodeState.Down, "silent", at) { At = at };
        var spec = node.Spec with
        {
            Availability = random.Chance(35) ? NodeAvailability.Drain : NodeAvailability.Active,
            Labels = random.Chance(25) ? new Dictionary<string, string> { ["off"] = "yes" } : [],
        };
        return new UpdateNode(node.Id, node.Version.Index, spec) { At = at };
    }

    private ServiceSpec WithVersion(ServiceSpec spec, string image)
    {
        var task = spec.TaskTemplate;
        return spec with
        {
            TaskTemplate = task with
            {
                ContainerSpec = task.ContainerSpec! with { Image = $"{image}:{++version}" },
                Resources = task.Resources is null ? null : Reserving(specs.Pick(330, 330, 600, isHealed ? 600 : 2000)),
            },
        };
    }

    private static ResourceRequirements? Reserving(long mebibytes) =>
        mebibytes == 0 ? null : new() { Reservations = new() { MemoryBytes = mebibytes << 20 } };

    private static ServiceSpec WithReplicas(ServiceSpec spec, int count) =>
        spec with { Mode = new() { Replicated = new() { Replicas = (ulong)count } } };

    private static UpdateService Send(Service service, ServiceSpec spec, DateTimeOffset at) =>
        new(Id, service.Version.Index, spec) { At = at };
}
