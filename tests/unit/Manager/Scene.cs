using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager;

/// <summary>A test scenario: a cluster state that grows by commands, each applied at the scene's time.</summary>
internal sealed class Scene
{
    private readonly WorkQueue queue = new();
    private ulong counter;
    private (ClusterState? State, DateTimeOffset Now, DateTimeOffset? WakeAt) compared;

    internal Scene(int nodes = 1, Swarm? swarm = null)
    {
        Ids = new(Fill);
        Do(new InitSwarm(swarm ?? new() { Id = "swarm" }, NodeOf(1, NodeRole.Manager)) { At = Now });
        foreach (var i in Enumerable.Range(2, nodes - 1))
            Do(new JoinNode(NodeOf(i, NodeRole.Worker)) { At = Now });
    }

    /// <summary>Goes on with a state that another scene made.</summary>
    internal Scene(ClusterState state) => (Ids, State, counter) = (new(Fill), state, 1 << 20);

    internal static DateTimeOffset Start { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal ClusterState State { get; private set; } = ClusterState.Empty;

    internal DateTimeOffset Now { get; set; } = Start;

    internal IdSource Ids { get; }

    /// <summary>Gets the result of each command.</summary>
    internal Action<Applied>? Observe { get; set; }

    internal IReadOnlyList<ServiceTask> Tasks => [.. State.Tasks.Scan().OrderBy(t => t.Slot).ThenBy(t => t.CreatedAt)];

    internal Applied Do(Command command)
    {
        var applied = CommandApplier.Run(State, State.Index + 1, command);
        State = applied.State;
        Observe?.Invoke(applied);
        return applied;
    }

    /// <summary>
    /// Runs the control plane until it proposes nothing more, and returns the number of rounds. Then it compares with the full pass, so
    /// every scene also tests the key function. Primaries put their volumes in place at once.
    /// </summary>
    internal int Settle(int rules = 0)
    {
        for (var rounds = 0; rounds < 20; rounds++)
        {
            foreach (var volume in State.Volumes.Values.Where(v => !v.IsActive && v.PrimaryIfUp(State) is not null))
                Report(volume, volume.Status with { ActiveEpoch = volume.Epoch });
            var decision = Plan();
            if (decision.Commands.Count == 0)
            {
                CompareWithReference(decision.WakeAt);
                return rounds;
            }

            Do(new Turn(decision.Commands) { At = Now, Rules = rules });
        }

        throw new InvalidOperationException("the control plane never rests");
    }

    /// <summary>The next turn that has commands, if there is one. It is not applied.</summary>
    internal Decision Plan(Quarantine? quarantine = null)
    {
        while (true)
        {
            var decision = ControlTurn.Plan(queue, State, Now, Ids, quarantine);
            if (decision.Commands.Count > 0 || !queue.HasWork)
                return decision;
        }
    }

    internal void Advance(double seconds) => Now += TimeSpan.FromSeconds(seconds);

    internal ServiceId Create(ServiceSpec spec)
    {
        var id = new ServiceId(Ids.Next());
        Assert.Null(Do(new CreateService(id, spec) { At = Now }).Outcome.Refusal);
        return id;
    }

    internal Refusal? Refused(ServiceSpec spec) => Do(new CreateService(new(Ids.Next()), spec) { At = Now }).Outcome.Refusal;

    internal Outcome Update(ServiceId id, Func<ServiceSpec, ServiceSpec> change) =>
        Do(new UpdateService(id, State.Services[id].Version.Index, change(State.Services[id].Spec)) { At = Now }).Outcome;

    internal NetworkId Network(string name, string? subnet = null, bool attachable = false, Dictionary<string, string>? options = null)
    {
        var id = new NetworkId(Ids.Next());
        var ipam = subnet is null ? null : new Ipam { Config = [new() { Subnet = subnet }] };
        Assert.Null(
            Do(new CreateNetwork(id, new() { Name = name, Ipam = ipam, Attachable = attachable, Options = options ?? [] })
            {
                At = Now,
            }).Outcome.Refusal);
        return id;
    }

    internal void Report(ServiceTask task, TaskState state) => Report(task, state, State.Tasks[task.Id].NodeId);

    internal void Report(ServiceTask task, TaskState state, NodeId node) =>
        Do(new ReportTasks([new(node, [new() { TaskId = task.Id, Status = new() { State = state, Timestamp = Now } }])]) { At = Now });

    /// <summary>The task's node reports this status, and the leader writes it with these rules.</summary>
    internal void Report(ServiceTask task, ServiceTaskStatus status, int rules) =>
        Do(new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status with { Timestamp = Now } }])])
        {
            At = Now, Rules = rules,
        });

    internal void Report(OwnedVolume volume, VolumeStatus status) =>
        Do(new ReportVolumes([new(volume.Primary, new() { Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch, Status = status })])
        {
            At = Now,
        });

    /// <summary>The nodes, or this one, obey: what is to run runs, what is to stop has stopped, a handover is prepared.</summary>
    internal void Obey(NodeId? node = null)
    {
        foreach (var task in Tasks.Where(
            t => t.Status.State is >= TaskState.Assigned and <= TaskState.Running && (node is null || t.NodeId == node)))
        {
            if (task.DesiredState > TaskState.Running)
                Report(task, TaskState.Shutdown);
            else if (task.DesiredState == TaskState.Running && task.Status.State < TaskState.Running)
                Report(task, TaskState.Running);
            else if (task.Handover is not null && task.Status.State < TaskState.Ready)
                Report(task, TaskState.Ready);
        }
    }

    internal static ServiceSpec Spec(string name, ulong replicas = 1) => new()
    {
        Name = name,
        Mode = new() { Replicated = new() { Replicas = replicas } },
        TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" } },
    };

    internal static ServiceSpec WithImage(ServiceSpec spec, string image) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Image = image } } };

    internal static ServiceSpec On(ServiceSpec spec, params string[] networks) =>
        spec with
        {
            TaskTemplate = spec.TaskTemplate with { Networks = [.. networks.Select(n => new NetworkAttachmentConfig { Target = n })] },
        };

    internal static ServiceSpec Publishing(ServiceSpec spec, params PortConfig[] ports) =>
        spec with { EndpointSpec = new() { Ports = ports } };

    /// <summary>Both checks are functions of their arguments, so neither is repeated with the same ones.</summary>
    private void CompareWithReference(DateTimeOffset? wakeAt)
    {
        var isNewState = !ReferenceEquals(compared.State, State);
        if (isNewState)
            ReferenceChecks.IndexesAreRight(State);
        if (isNewState || (compared.Now, compared.WakeAt) != (Now, wakeAt))
            ReferenceChecks.NoWorkIsMissed(State, Now, wakeAt);
        compared = (State, Now, wakeAt);
    }

    private void Fill(Span<byte> bytes)
    {
        bytes.Clear();
        System.Buffers.Binary.BinaryPrimitives.WriteUInt64LittleEndian(bytes, ++counter);
    }

    internal static Node NodeOf(int number, NodeRole role = NodeRole.Worker) => new()
    {
        Id = new($"node-{number}"),
        Spec = new() { Role = role },
        Status = new() { State = NodeState.Ready },
        Description = new()
        {
            Hostname = $"host-{number}",
            Engine = new() { EngineVersion = Release.Version },
            HasGlusterFs = true,
            Platform = new() { Os = "linux", Architecture = "x86_64" },
            Resources = new() { NanoCpus = 2_000_000_000, MemoryBytes = 1L << 30 },
        },
    };
}
