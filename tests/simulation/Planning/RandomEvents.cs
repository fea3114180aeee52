using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>The commands that operators and nodes send, at random. Apply refuses some of them, as it should.</summary>
internal sealed class RandomEvents(SeededRandom random, IdSource ids)
{
    private const int Nodes = 4;

    private readonly RandomSpecs specs = new(random);

    internal static Node NewNode(int number) => new()
    {
        Id = new($"node-{number}"),
        Spec = new() { Role = number == 0 ? NodeRole.Manager : NodeRole.Worker },
        Status = new() { State = NodeState.Ready },
        Description = new()
        {
            Hostname = $"host-{number}",
            Engine = new() { EngineVersion = Release.Version },
            Resources = new() { NanoCpus = 2_000_000_000, MemoryBytes = 1L << 30 },
            HasGlusterFs = number < Nodes - 1 ? true : null,
        },
    };

    internal Command Next(ClusterState state, DateTimeOffset at) => random.Below(20) switch
    {
        < 6 => ForService(state, at),
        < 9 => ForNode(state, at),
        9 => ForNetwork(state, at),
        10 when random.Chance(20) => new UpdateSwarm(state.Swarm!.Version.Index, state.Swarm.Spec with
        {
            Orchestration = new() { TaskHistoryRetentionLimit = random.Below(4) },
        }) { At = at },
        11 or 12 when state.Volumes.Count > 0 => Activate(state, at),
        13 when random.Chance(40) => Measure(state, at),
        _ => Report(state, at, share: specs.Pick(30, 100), failures: specs.Pick(0, 0, 25)),
    };

    /// <summary>The primaries that are up put the data of their epochs in place.</summary>
    internal static ReportVolumes Activate(ClusterState state, DateTimeOffset at) => new(
    [
        .. state.Volumes.Values.Where(v => !v.IsActive && v.PrimaryIfUp(state) is not null).Select(v => new NodeVolumeReport(
            v.Primary, new() { Name = v.Name, Id = v.Id, Epoch = v.Epoch, Status = new() { ActiveEpoch = v.Epoch } })),
    ]) { At = at };

    /// <summary>Nodes that are up take the next step with some of their tasks.</summary>
    /// <param name="share">The percentage of the tasks.</param>
    /// <param name="failures">The percentage of those that fail or become unhealthy instead.</param>
    internal ReportTasks Report(ClusterState state, DateTimeOffset at, int share, int failures) => new(
    [
        .. state.Tasks.Scan()
            .Where(t => t.OccupiesNode && state.Nodes.GetValueOrDefault(t.NodeId)?.Status.State == NodeState.Ready && random.Chance(share))
            .Select(t => (Task: t, Status: random.Chance(failures) ? Failure(t) : Progress(t)))
            .Where(t => t.Status.State != t.Task.Status.State || (t.Status.State == TaskState.Running && t.Status.Err != t.Task.Status.Err))
            .Select(t => new NodeReport(t.Task.NodeId, [new() { TaskId = t.Task.Id, Status = t.Status with { Timestamp = at } }])),
    ]) { At = at };

    private RecordMeasurements Measure(ClusterState state, DateTimeOffset at) => new()
    {
        At = at,
        Nodes = [.. state.Nodes.Keys.Where(_ => random.Chance(50)).Select(id => new MeasuredNode(id, Bytes(1000), Bytes(2), 1000))],
        Services = [.. state.Services.Keys.Where(_ => random.Chance(50)).Select(id => new MeasuredService(id, Bytes(500)))],
    };

    private long Bytes(int maxMebibytes) => (long)random.Below(maxMebibytes) << 20;

    private static ServiceTaskStatus Progress(ServiceTask task) => new()
    {
        State = !task.IsLive ? TaskState.Shutdown
            : task.Status.State == TaskState.Running && task.JobIteration is not null ? TaskState.Complete
            : task.DesiredState,
    };

    private ServiceTaskStatus Failure(ServiceTask task) => task.Status.State == TaskState.Running
        ? specs.Pick<ServiceTaskStatus>(
            new() { State = TaskState.Failed, Err = "exit 1" }, new() { State = TaskState.Complete },
                new() { State = TaskState.Running, Err = "unhealthy", NotReady = task.Spec.ContainerSpec?.Orch?.Readiness is not null })
        : new() { State = TaskState.Rejected, Err = "no such image" };

    private Command ForService(ClusterState state, DateTimeOffset at)
    {
        var name = $"s{random.Below(RandomSpecs.Names)}";
        if (state.ServiceIndex.Named(name) is not { } service)
            return new CreateService(new(ids.Next()), specs.Create(name)) { At = at };
        if (service.Spec.Mode.IsJob && random.Chance(25))
            return new RunJob(service.Id) { At = at };
        if (service.AutoscaleStatus is not null && random.Chance(50))
            return new SetAutoscaleStatus(service.Id, service.SpecVersion.Index, (ulong)random.Below(7), "load", null) { At = at };
        if (random.Chance(12))
            return new ControlUpdate(service.Id, specs.Pick(Enum.GetValues<UpdateAction>())) { At = at };
        return random.Chance(8)
            ? new RemoveService(service.Id) { At = at }
            : new UpdateService(service.Id, service.Version.Index, specs.Change(service.Spec), Rollback: random.Chance(8)) { At = at };
    }

    private Command ForNode(ClusterState state, DateTimeOffset at)
    {
        var fresh = NewNode(random.Below(Nodes));
        if (!state.Nodes.TryGetValue(fresh.Id, out var node))
            return new JoinNode(fresh with { Id = state.Revocations.ContainsKey(fresh.Id) ? new(ids.Next()) : fresh.Id }) { At = at };
        if (node.Status.State == NodeState.Down || random.Chance(10))
        {
            IReadOnlyList<UsedRange> used = random.Chance(25) ? [new() { Subnet = "10.0.0.0/22", By = "a route" }] : [];
            return new RegisterNode(node.Id, fresh.Description! with { UsedRanges = used }, "")
            {
                At = at, Conditions = random.Chance(25) ? [new() { Type = ConditionTypes.DiskPressure }] : [],
                Stop = random.Chance(40) ? new() { Stage = specs.Pick(StopStage.Daemon, StopStage.Handover, StopStage.Tasks) } : null,
            };
        }

        return random.Below(12) switch
        {
            < 4 => new SetNodeState(node.Id, NodeState.Down, "silent", at) { At = at },
            4 => random.Chance(50) ? new LeaveNode(node.Id) { At = at } : new RemoveNode(node.Id, Force: true) { At = at },
            < 8 => Update(node.Spec with { Labels = new Dictionary<string, string> { ["zone"] = $"{random.Below(3)}" } }),
            _ => Update(node.Spec with
            {
                Availability = specs.Pick(NodeAvailability.Active, NodeAvailability.Active, NodeAvailability.Drain, NodeAvailability.Pause),
            }),
        };

        UpdateNode Update(NodeSpec spec) => new(node.Id, node.Version.Index, spec) { At = at };
    }

    /// <summary>One of the two networks has five addresses, so it is often full. Half of the networks have IPv6.</summary>
    internal Command ForNetwork(ClusterState state, DateTimeOffset at)
    {
        var number = random.Below(2);
        if (state.Networks.Values.FirstOrDefault(n => n.Name == $"net-{number}") is not { } network)
        {
            var hasIpv6 = random.Chance(50);
            string[] subnets = number == 0 ? [] : hasIpv6 ? ["192.168.0.0/29", "fd00::/125"] : ["192.168.0.0/29"];
            var spec = new NetworkCreateRequest
            {
                Name = $"net-{number}", Attachable = true, EnableIpv6 = hasIpv6, EnableIpv4 = !hasIpv6 || number > 0 || random.Chance(50),
                Ipam = number == 0 ? null : new() { Config = [.. subnets.Select(subnet => new IpamConfig { Subnet = subnet })] },
            };
            return new CreateNetwork(new(ids.Next()), spec) { At = at };
        }

        var node = new NodeId("node-0");
        var container = new AttachedContainer { ContainerId = "c", NetworkId = network.Id, Name = "c" };
        return random.Below(3) switch
        {
            0 => new RemoveNetwork(network.Id) { At = at },
            1 => new AttachContainers(node) { Containers = [container], At = at },
            _ => new AttachContainers(node) { Gone = [Attachment.KeyOf(node, container)], At = at },
        };
    }
}
