using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot;

/// <summary>Makes the healthy objects that the tests of reboots damage. Each id is also the name.</summary>
internal static class RebootScene
{
    internal static RemoteHostFacts Healthy { get; } = new() { Kernel = "6.1", Machine = "x86_64", Systemd = true, Active = true };

    internal static RestartState StateOf(params Node[] nodes) => new(new() { Id = "swarm" }, nodes);

    internal static Node WorkerOf(string name) => new()
    {
        Id = new(name), Status = new() { State = NodeState.Ready }, Description = new() { Hostname = name, Boot = new() { Id = "first" } },
    };

    internal static Node ManagerOf(string name) => WorkerOf(name) with { ManagerStatus = new() { Reachability = Reachability.Reachable } };

    internal static Node LeaderOf(string name) =>
        WorkerOf(name) with { ManagerStatus = new() { Leader = true, Reachability = Reachability.Reachable } };

    /// <param name="hostname">With the slot's template in it, the replicas are members of a set.</param>
    internal static Service Replicated(string name, ulong running, ulong desired, string? hostname = null) => new()
    {
        Id = new(name), ServiceStatus = new() { RunningTasks = running, DesiredTasks = desired },
        Spec = new()
        {
            Name = name, Mode = new() { Replicated = new() { Replicas = desired } },
            TaskTemplate = new() { ContainerSpec = new() { Image = "image", Hostname = hostname } },
        },
    };

    /// <summary>One running task on each of the nodes, in the order of the slots.</summary>
    internal static ServiceTask[] TasksOf(Service service, params string[] nodes) =>
    [
        .. nodes.Select((node, index) => new ServiceTask
        {
            Id = new($"{service.Id.Value}.{index + 1}"), ServiceId = service.Id, Slot = index + 1, NodeId = new(node),
            Spec = service.Spec.TaskTemplate, DesiredState = TaskState.Running, Status = new() { State = TaskState.Running },
        }),
    ];

    internal static OwnedVolume VolumeOf(ServiceTask task, params string[] standbys) => new()
    {
        Name = $"data-{task.Id.Value}", Id = task.Id.Value, Epoch = 2, Primary = task.NodeId,
        Origin = new() { Kind = VolumeOriginKind.Existing }, Users = [new(task.ServiceId, task.Slot)],
        Policy = new() { Copies = standbys.Length }, Standbys = [.. standbys.Select(node => new NodeId(node))],
        Status = new() { ActiveEpoch = 2, Standbys = [.. standbys.Select(node => new StandbyStatus { Node = new(node), Epoch = 2 })] },
    };
}
