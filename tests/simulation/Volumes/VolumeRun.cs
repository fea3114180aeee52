using System.Buffers.Binary;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;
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
    private readonly SharedFolderInvariants invariants = new();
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

    /// <summary>The database's volume is a shared folder. Its key comes and goes, unless the second service mounts it too.</summary>
    internal bool HasSharedFolder { get; init; }

    internal void Run()
    {
        follows = random.Chance(75);
        var mode = follows ? VolumeDataMode.Follow : VolumeDataMode.Local;
        var swarm = new Swarm { Id = "swarm", Spec = new() { Orchestration = new() { VolumeData = mode } } };
        Apply(new InitSwarm(swarm, RandomEvents.NewNode(0)) { At = now });
        for (var i = 1; i < Nodes; i++)
            Apply(new JoinNode(RandomEvents.NewNode(i)) { At = now });
        var data = WithKey(Mount("data", random.Below(3)), HasSharedFolder);
        Create("db", random.Chance(40) ? [data, Mount("logs", random.Below(2))] : [data]);
        var kind = random.Below(5);
        var second = kind switch
        {
            0 => Mount("files-{{.Task.Slot}}", 0),
            1 when HasSharedFolder => Mount("files-{{.Task.Slot}}", 0),
            1 or 2 => WithKey(Reader, HasSharedFolder),
            _ => data,
        };
        Create("app", [second], isJob: kind == 3);
        for (var i = 0; i < Events; i++)
        {
            Pass(random.Chance(85) ? random.Below(5) : 20);
            if (random.Chance(10))
                (queue, state) = (new(), state with { LeadsSince = now });
            Apply(HasSharedFolder && random.Chance(20) ? ChangeKeyOrRestore() : NextEvent());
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

    private static Mount WithKey(Mount mount, bool isShared)
    {
        var labels = VolumeMounts.Labels(mount).Where(label => label.Key != VolumeLabels.Data).ToDictionary();
        if (isShared)
            labels[VolumeLabels.Data] = SharedFolderMounts.Mode;
        return labels.Count == 0 ? mount : mount with { VolumeOptions = new() { Labels = labels } };
    }

    private Mount Mount(string name, int copies) => new()
    {
        Type = "volume", Source = name, Target = $"/{name[..4]}",
        VolumeOptions = new() { Labels = new Dictionary<string, string> { [VolumeLabels.Copies] = $"{(follows ? copies : 0)}" } },
    };

    /// <summary>The constraints of the two services may leave only one node for standbys.</summary>
    private bool IsAtRest() => state.Services.Values.All(HasConverged)
        && state.Volumes.Values.All(v => !v.IsChanging && (!v.IsUsed || v.Standbys.Count >= Math.Min(1, CountPossibleCopies(v))));

    /// <summary>One node lacks GlusterFS, and the constraints of a shared folder's services may leave only one of the others.</summary>
    private int CountPossibleCopies(OwnedVolume volume) =>
        Math.Min(volume.Policy.Copies, state.Nodes.Values.Count(new VolumeGroup(state, volume).Writers.MayKeepCopies) - 1);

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
                var mayBeMany = OnlyReads(service) || VolumeMounts.IsPerSlot(task.ContainerSpec!.Mounts[0])
                    || task.ContainerSpec.Mounts.All(mount => mount.IsSharedFolder);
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

    /// <summary>The key changes only for one replica, because the disks allow a plain volume one writer in each service.</summary>
    private Command ChangeKeyOrRestore()
    {
        var db = state.ServiceIndex.Named("db")!;
        if (!follows || state.ServiceIndex.References.Mounting("data").Count() > 1 || random.Chance(30))
        {
            Apply(new CreateSecret(ids.Next(), new() { Name = "password", Data = [1] }) { At = now });
            return new RestoreVolume("data", ids.Next(), "latest", null, new() { To = "/backups", Password = "password" }) { At = now };
        }

        var container = db.Spec.TaskTemplate.ContainerSpec!;
        var data = WithKey(container.Mounts[0], !container.Mounts[0].IsSharedFolder);
        container = container with { Mounts = [data, .. container.Mounts.Skip(1)] };
        var spec = db.Spec with { Mode = Replicas(1), TaskTemplate = db.Spec.TaskTemplate with { ContainerSpec = container } };
        return new UpdateService(db.Id, db.Version.Index, spec) { At = now };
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
                SharedFolderInvariants.ClientsCoverTasks(state);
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
        invariants.NoTaskIsRestarted(state, command, applied.State);
        disks.AssertServersAreFenced(state, applied.State);
        state = applied.Fault is { } fault ? throw fault : applied.State;
    }
}
