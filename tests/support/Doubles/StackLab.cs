using System.Buffers.Binary;
using System.Globalization;
using Orchestrator.Manager.Deploys;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Doubles;

/// <summary>
/// The stack "app" under a leader's control plane and deploy loop, second by second. A task's program is in its arguments:
/// <c>serve</c>, <c>crash</c>, <c>hang</c>, or <c>work SECONDS CODE</c>. Its version is the tag of its image.
/// </summary>
internal sealed class StackLab : TimeProvider
{
    internal const string Stack = "app";

    private static readonly NodeId Manager = new("node-1");

    private WorkQueue queue = new();
    private OpenDeploys deploys;
    private WatchedReleases releases = new();
    private ulong counter;

    internal StackLab(int nodes = 1)
    {
        Ids = new(bytes =>
        {
            bytes.Clear();
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, ++counter);
        });
        (Finder, deploys) = NewLeader();
        Apply(new InitSwarm(new() { Id = "swarm" }, NewNode(1)) { At = Now });
        foreach (var number in Enumerable.Range(2, nodes - 1))
            Apply(new JoinNode(NewNode(number)) { At = Now });
    }

    internal ClusterState State { get; private set; } = ClusterState.Empty;

    internal DateTimeOffset Now { get; private set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal IdSource Ids { get; }

    internal ProblemFinder Finder { get; private set; }

    /// <summary>Gets the states before and after each command.</summary>
    internal Action<ClusterState, Command, ClusterState>? Observe { get; set; }

    /// <summary>The programs that have started, in their order, such as <c>web:2</c>.</summary>
    internal List<string> Started { get; } = [];

    internal DeployStatus Status => State.Deploys[Stack].Status;

    public override DateTimeOffset GetUtcNow() => Now;

    internal static string VersionOf(TaskSpec template) => template.ContainerSpec!.Image!.Split(':')[1];

    internal static ServiceSpec WebServer(string name, int version, string program = "serve", params ServiceDependency[] needs) => new()
    {
        Name = $"{Stack}_{name}",
        Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = Stack },
        Mode = new() { Replicated = new() { Replicas = 1 } },
        TaskTemplate = new()
        {
            ContainerSpec = new() { Image = FormattableString.Invariant($"{name}:{version}"), Args = program.Split(' ') },
            RestartPolicy = new() { Condition = RestartCondition.Any, Delay = TimeSpan.FromSeconds(1) },
        },
        Orch = needs.Length == 0 ? null : new() { DependsOn = needs },
    };

    /// <summary>A job that is tried again without a limit.</summary>
    internal static ServiceSpec Job(string name, int version, string program = "work 3 0", params ServiceDependency[] needs)
    {
        var spec = WebServer(name, version, program, needs);
        return spec with
        {
            Mode = new() { ReplicatedJob = new() },
            TaskTemplate =
                spec.TaskTemplate with { RestartPolicy = spec.TaskTemplate.RestartPolicy! with { Condition = RestartCondition.OnFailure } },
        };
    }

    /// <summary>A job with <c>run: before-deploy</c>, as a stack file gives it.</summary>
    internal static ServiceSpec Migration(int version, string program = "work 3 0", params ServiceDependency[] needs)
    {
        var job = Job("migrate", version, program);
        return job with
        {
            Orch = new() { RunsBeforeDeploy = true, DependsOn = needs },
            TaskTemplate = job.TaskTemplate with { RestartPolicy = new() { Condition = RestartCondition.None } },
        };
    }

    internal static ServiceSpec WithReplicas(ServiceSpec spec, int replicas) =>
        spec with { Mode = new() { Replicated = new() { Replicas = (ulong)replicas } } };

    /// <summary>The service writes a volume that follows it.</summary>
    internal static ServiceSpec WithData(ServiceSpec spec, string volume = "data")
    {
        var labels = new Dictionary<string, string> { [VolumeLabels.Data] = "follow" };
        var mount = new Mount { Type = "volume", Source = $"{Stack}_{volume}", Target = "/data", VolumeOptions = new() { Labels = labels } };
        var container = spec.TaskTemplate.ContainerSpec! with { Mounts = [mount] };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    /// <summary>The service has the stack's route, and its updates start first.</summary>
    internal static ServiceSpec WithRoute(ServiceSpec spec) => spec with
    {
        Orch = (spec.Orch ?? new()) with { Routes = [new() { Host = "app.test", Port = 80 }] },
        UpdateConfig = new() { Parallelism = 1, Order = "start-first" }, RollbackConfig = new() { Parallelism = 1, Order = "start-first" },
    };

    internal static ServiceDependency Needs(string name, DependencyCondition condition = DependencyCondition.Healthy) =>
        new() { Service = $"{Stack}_{name}", Condition = condition };

    internal Service Service(string name) => State.ServiceIndex.Named($"{Stack}_{name}")!;

    /// <summary>The versions of the service's tasks that serve.</summary>
    internal string Serving(string name) => string.Join(' ', State.Tasks.OfService(Service(name).Id)
        .Where(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }).Select(task => VersionOf(task.Spec))
        .Order());

    /// <summary>The services to which the proxies send the requests of a route.</summary>
    internal List<Service> Routed() =>
        [.. State.RouteIndex.ByService.Values.Where(one => ServedRoutes.From(State, one).Routes.Count > 0)
            .Select(one => State.Services[one.Id])];

    /// <summary>The request of this release's client.</summary>
    internal DeployStack Request(StackSpec spec) => new(Stack, spec, [], [.. spec.Services.Select(_ => new ServiceId(Ids.Next()))])
    {
        At = Now, By = "alice", HoldsDependents = true, IsExclusive = true, SecretIds = [.. spec.Secrets.Select(_ => Ids.Next())],
    };

    internal RestoreStack Rollback(int number) => new(Stack, number)
    {
        At = Now,
        ServiceIds = State.StackHistories[Stack].ItemsAt(number).Values.Where(item => item.Service is not null)
            .ToDictionary(item => item.Name, _ => Ids.Next()),
    };

    internal StackRollbackPlan PlanRollback(int? to = null) =>
        StackRollbackPlan.Create(State, VersionVerdicts.Read(State, Stack), to, Now, Ids.Next);

    /// <summary>The request of <c>orch stack rollback</c>.</summary>
    internal Outcome RollBack(int? to = null)
    {
        var command = PlanRollback(to).Command;
        return Apply(command with { ServiceIds = Rollback(command.Number).ServiceIds });
    }

    internal Outcome Scale(string name, int replicas) => Update(name, spec => WithReplicas(spec, replicas));

    internal Outcome Restart(string name) =>
        Update(name, spec => spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = spec.TaskTemplate.ForceUpdate + 1 } });

    internal Outcome SetAvailability(NodeId id, NodeAvailability availability) =>
        Apply(new UpdateNode(id, State.Nodes[id].Version.Index, State.Nodes[id].Spec with { Availability = availability }) { At = Now });

    /// <summary>Gives the volume of <see cref="WithData"/> an epoch with other data.</summary>
    internal void ReplaceData(VolumeOriginKind kind)
    {
        var volume = State.Volumes[$"{Stack}_data"];
        var next = VolumeEdits.BeginEpoch(State, volume, volume.Primary, new() { Kind = kind });
        Assert.Null(Apply(new EditVolumes([next], Ids.Next()) { At = Now }).Refusal);
    }

    internal Outcome Update(string name, Func<ServiceSpec, ServiceSpec> change) =>
        Apply(new UpdateService(Service(name).Id, Service(name).Version.Index, change(Service(name).Spec)) { At = Now });

    internal Outcome Apply(Command command)
    {
        var before = State;
        var applied = CommandApplier.Run(State, State.Index + 1, command with { Rules = ApplyRules.Newest });
        State = applied.Fault is { } fault ? throw fault : applied.State;
        Now += TimeSpan.FromMilliseconds(1);
        Observe?.Invoke(before, command, State);
        return applied.Outcome;
    }

    internal void Pass(int seconds)
    {
        Settle();
        for (var i = 0; i < seconds; i++)
        {
            Now += TimeSpan.FromSeconds(1);
            foreach (var volume in State.Volumes.Values.Where(volume => !volume.IsActive || LacksFiles(volume)))
                ReportActive(volume);
            foreach (var task in State.Tasks.Scan().Where(t => t.Status.State is >= TaskState.Assigned and <= TaskState.Running).ToList())
            {
                if (State.Nodes[task.NodeId].Status.State == NodeState.Ready && NextState(task) is { } next)
                    Report(task, next);
            }

            Settle();
        }
    }

    /// <summary>Lets time pass until the deploy has ended, and returns its state.</summary>
    internal DeployState Finish(int maxSeconds = 600)
    {
        for (var seconds = 0; !Status.HasEnded; seconds++)
        {
            Assert.True(seconds < maxSeconds, $"the deploy stays in the state {Status.State}");
            Pass(1);
        }

        return Status.State;
    }

    internal void Report(ServiceTask task, TaskState state)
    {
        if (state == TaskState.Running)
            Started.Add(task.Spec.ContainerSpec!.Image!);
        var error = state == TaskState.Failed ? "task: non-zero exit (1)" : null;
        var status = new ServiceTaskStatus { State = state, Timestamp = Now, Err = error };
        if (state == TaskState.Shutdown && task.Status.Cause == "TaskNeverListens")
            status = status with { Err = task.Status.Err, Cause = task.Status.Cause };
        Apply(new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status }])]) { At = Now });
    }

    /// <summary>One turn of the leader's loop that judges releases.</summary>
    /// <param name="failing">The services of which most requests fail at present.</param>
    internal void JudgeReleases(params string[] failing)
    {
        var errors = failing.ToDictionary(name => Service(name).Id, _ => Now);
        foreach (var command in releases.Plan(State, Finder.Report().Problems, errors, Now))
            Assert.Null(Apply(command).Refusal);
    }

    /// <summary>Moves the clock without the steps of nodes and plans.</summary>
    internal void Skip(TimeSpan time) => Now += time;

    /// <summary>The new leader knows only the snapshot.</summary>
    internal async Task ChangeLeaderAsync()
    {
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(State).SelectMany(line => line)]);
        var loaded = await StateSnapshot.ReadAsync(snapshot, CancellationToken.None);
        Assert.Equal(StateSnapshot.Digest(State), StateSnapshot.Digest(loaded));
        (State, queue, releases, (Finder, deploys)) = (loaded, new(), new(), NewLeader());
    }

    private static bool LacksFiles(OwnedVolume volume) => volume.Files is { } order && order.Number != volume.Status.Files?.Number;

    private void ReportActive(OwnedVolume volume)
    {
        var files = volume.Files is { } order ? new VolumeFilesStatus { Number = order.Number, Image = order.Image } : null;
        var report = new VolumeReport
        {
            Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch, Status = new() { ActiveEpoch = volume.Epoch, Files = files },
        };
        Apply(new ReportVolumes([new(volume.Primary, report)]) { At = Now });
    }

    private static Node NewNode(int number) => new()
    {
        Id = new(FormattableString.Invariant($"node-{number}")),
        Spec = new() { Role = number == 1 ? NodeRole.Manager : NodeRole.Worker },
        Status = new() { State = NodeState.Ready },
        Description =
            new() { Hostname = FormattableString.Invariant($"host-{number}"), Engine = new() { EngineVersion = Release.Version } },
    };

    private (ProblemFinder, OpenDeploys) NewLeader()
    {
        var finder = new ProblemFinder(() => State, () => new(Manager, Manager, []), this);
        return (finder, new(finder, this, Ids));
    }

    private TaskState? NextState(ServiceTask task) => task switch
    {
        { DesiredState: > TaskState.Running } => TaskState.Shutdown,
        { DesiredState: TaskState.Ready, Status.State: < TaskState.Ready } => TaskState.Ready,
        { DesiredState: TaskState.Ready } => null,
        { Spec.ContainerSpec.Args: ["hang"] } => task.Status.State < TaskState.Starting ? TaskState.Starting : null,
        { Status.State: < TaskState.Running } => TaskState.Running,
        { Spec.ContainerSpec.Args: ["crash"] } => TaskState.Failed,
        { Spec.ContainerSpec.Args: ["work", var seconds, var code] }
            when (Now - task.RunningSince!.Value).TotalSeconds + 0.5 >= int.Parse(seconds, CultureInfo.InvariantCulture) =>
            code == "0" ? TaskState.Complete : TaskState.Failed,
        _ => null,
    };

    private void Settle()
    {
        for (var turns = 0; ; turns++)
        {
            Assert.True(turns < 100, "the leader does not rest");
            var turn = ControlTurn.Plan(queue, State, Now, Ids);
            if (turn.Commands.Count > 0)
            {
                Apply(new Turn(turn.Commands) { At = Now });
            }
            else if (!queue.HasWork)
            {
                ReferenceChecks.NoWorkIsMissed(State, Now, turn.WakeAt);
                if (deploys.Plan(State, Now).Commands is not [var step, ..])
                    return;
                Assert.Null(Apply(step).Refusal);
            }
        }
    }
}
