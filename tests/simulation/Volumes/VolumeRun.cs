using System.Buffers.Binary;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Simulation.Planning;

namespace Orchestrator.Tests.Simulation.Volumes;

/// <summary>
/// A database and a second service with owned volumes through updates, scaling, drains, moves, full and cut-off nodes, and changes of the
/// leader. The second one writes or reads the database's volume, has one for each slot, or is a job.
/// </summary>
internal sealed class VolumeRun
{
    private const int Nodes = 4;
    private const int Events = 20;

    private readonly SeededRandom random;
    private readonly IdSource ids;
    private readonly SimulatedDisks disks = new();
    private bool follows;
    private WorkQueue queue = new();
    private ClusterState state = ClusterState.Empty;
    private DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal VolumeRun(ulong seed)
    {
        random = new(seed);
        ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        });
    }

    internal void Run()
    {
        follows = random.Chance(75);
        var mode = follows ? VolumeDataMode.Follow : VolumeDataMode.Local;
        var swarm = new Swarm { Id = "swarm", Spec = new() { Orchestration = new() { VolumeData = mode } } };
        Apply(new InitSwarm(swarm, RandomEvents.NewNode(0)) { At = now });
        for (var i = 1; i < Nodes; i++)
            Apply(new JoinNode(RandomEvents.NewNode(i)) { At = now });
        var data = Mount("data", random.Below(3));
        Create("db", random.Chance(40) ? [data, Mount("logs", random.Below(2))] : [data]);
        var kind = random.Below(5);
        Create("app", [kind switch { 0 => Mount("files-{{.Task.Slot}}", 0), 1 or 2 => Reader, _ => data }], isJob: kind == 3);
        for (var i = 0; i < Events; i++)
        {
            Pass(random.Chance(85) ? random.Below(5) : 20);
            if (random.Chance(10))
                (queue, state) = (new(), state with { LeadsSince = now });
            Apply(NextEvent());
        }

        disks.CutOff.Clear();
        disks.Full.Clear();
        foreach (var node in state.Nodes.Values)
        {
            Apply(new RegisterNode(node.Id, node.Description!, "") { At = now });
            Apply(new UpdateNode(node.Id, node.Version.Index, new() { Role = node.Spec.Role }) { At = now });
        }

        for (var steps = 0; !IsAtRest(); steps++)
        {
            var tasks = state.Tasks.Scan().Where(t => !t.IsGone)
                .Select(t => $"{t.ServiceName} {t.NodeId} {t.Status.State}/{t.DesiredState} {t.Status.Err}");
            if (steps == 400)
                Assert.Fail($"no rest: {string.Join("; ", tasks)} {ReferenceChecks.Describe([Records()])}");
            Pass(1);
        }

        EditVolumes Records() => new([.. state.Volumes.Values], "") { At = now };
    }

    private static Mount Reader => new() { Type = "volume", Source = "data", Target = "/data", ReadOnly = true };

    private static bool OnlyReads(Service service) => service.Spec.TaskTemplate.ContainerSpec!.Mounts[0].ReadOnly;

    private Mount Mount(string name, int copies) => new()
    {
        Type = "volume", Source = name, Target = $"/{name[..4]}",
        VolumeOptions = new() { Labels = new Dictionary<string, string> { [VolumeLabels.Copies] = $"{(follows ? copies : 0)}" } },
    };

    /// <summary>The constraints of the two services may leave only one node for standbys.</summary>
    private bool IsAtRest() => state.Services.Values.All(HasConverged)
        && state.Volumes.Values.All(v => !v.IsChanging && (v.Users.Count == 0 || v.Standbys.Count >= Math.Min(1, v.Policy.Copies)));

    /// <summary>A reader whose constraint keeps it from the volume may wait for ever. The database must not wait for it.</summary>
    private bool HasConverged(Service service)
    {
        var live = state.Tasks.OfService(service.Id).Where(t => t.IsLive && t.Status.State != TaskState.Complete).ToList();
        return service.Spec.Mode.Replicated is not { } replicated ? live.Count == 0
            : (OnlyReads(service) && service.Spec.TaskTemplate.Placement is not null)
                || (live.Count == (int)replicated.Replicas! && live.TrueForAll(t => t.IsServing && t.Spec == service.Spec.TaskTemplate));
    }

    private void Create(string name, IReadOnlyList<Mount> mounts, bool isJob = false) => Apply(new CreateService(new(ids.Next()), new()
    {
        Name = name,
        Mode = isJob ? new() { ReplicatedJob = new() { MaxConcurrent = 1, TotalCompletions = 1 } } : Replicas(1),
        UpdateConfig = isJob ? null : new() { Order = random.Chance(50) ? "start-first" : null, FailureAction = "continue" },
        TaskTemplate = new() { ContainerSpec = new() { Image = "db:1", Mounts = mounts } },
    }) { At = now });

    private static ServiceMode Replicas(int count) => new() { Replicated = new() { Replicas = (ulong)count } };

    private Command NextEvent()
    {
        var node = state.Nodes[new($"node-{random.Below(Nodes)}")];
        var service = state.ServiceIndex.Named(random.Chance(60) ? "db" : "app")!;
        var task = service.Spec.TaskTemplate;
        switch (random.Below(14))
        {
            case < 2:
                return Update(task with { ForceUpdate = task.ForceUpdate + 1 });
            case 2:
                return Update(task with { Placement = new() { Constraints = [$"node.id{(OnlyReads(service) ? "==" : "!=")}{node.Id}"] } });
            case 3 or 4:
                return new MoveVolume("data", node.Id, 0) { At = now };
            case 5 when follows:
                return new AbandonVolume(random.Chance(50) ? "data" : "logs") { At = now };
            case 6 or 7:
                var availability = random.Chance(50) ? NodeAvailability.Drain : NodeAvailability.Active;
                return new UpdateNode(node.Id, node.Version.Index, node.Spec with { Availability = availability }) { At = now };
            case 8 or 9 when disks.CutOff.Add(node.Id):
                return new SetNodeState(node.Id, NodeState.Down, "silent", now) { At = now };
            case 12 or 13 when !service.Spec.Mode.IsJob:
                var mayBeMany = OnlyReads(service) || VolumeMounts.IsPerSlot(task.ContainerSpec!.Mounts[0]);
                var scaled = service.Spec with { Mode = Replicas(random.Chance(25) ? 0 : 1 + random.Below(mayBeMany ? 3 : 1)) };
                return new UpdateService(service.Id, service.Version.Index, scaled) { At = now };
            default:
                _ = random.Chance(30) ? disks.Full.Add(node.Id) : disks.Full.Remove(node.Id);
                disks.CutOff.Remove(node.Id);
                return new RegisterNode(node.Id, node.Description!, "") { At = now };
        }

        UpdateService Update(TaskSpec next) =>
            new(service.Id, service.Version.Index, service.Spec with { TaskTemplate = next }) { At = now };
    }

    private void Pass(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            Settle();
            now += TimeSpan.FromSeconds(3);
            Apply(disks.Step(state, now));
            Apply(new ReportTasks(
            [
                .. from task in state.Tasks.Scan()
                   where task.OccupiesNode && !disks.CutOff.Contains(task.NodeId) && random.Chance(80)
                   let next = !task.IsLive ? TaskState.Shutdown
                       : task is { JobIteration: not null, Status.State: TaskState.Running } && random.Chance(30) ? TaskState.Complete
                       : task.DesiredState
                   where next != task.Status.State
                   select new NodeReport(task.NodeId, [new() { TaskId = task.Id, Status = new() { State = next, Timestamp = now } }]),
            ]) { At = now });
        }
    }

    private void Settle()
    {
        for (var turns = 0; ; turns++)
        {
            var decision = ControlTurn.Plan(queue, state, now, ids);
            if (turns == 50)
                Assert.Fail($"the control loop does not rest: {ReferenceChecks.Describe(decision.Commands.Take(4))}");
            if (decision.Commands.Count == 0 && !queue.HasWork)
            {
                if (random.Chance(30))
                    ReferenceChecks.NoWorkIsMissed(state, now, decision.WakeAt);
                return;
            }

            if (random.Chance(95))
                Apply(new Turn(decision.Commands) { At = now });
            now += TimeSpan.FromMilliseconds(1);
        }
    }

    private void Apply(Command command)
    {
        var applied = CommandApplier.Run(state, state.Index + 1, command with { Rules = ApplyRules.Newest });
        state = applied.Fault is { } fault ? throw fault : applied.State;
    }
}
