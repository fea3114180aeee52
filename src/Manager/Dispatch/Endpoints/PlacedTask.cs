using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The phases of a task that is meant to run. They decide which names and pools list it. A task is in one at a time.</summary>
[Flags]
internal enum TaskPhases
{
    /// <summary>It is only prepared, has to stop, or has failed. It has no names.</summary>
    None = 0,

    /// <summary>It is about to start, or its readiness check no longer passes.</summary>
    Starting = 1,

    /// <summary>It runs and is not ready, and its hostname is a name of its service. Its peers can only reach it by that name.</summary>
    StartingAsService = 2,

    /// <summary>It was started and has no health check, and its program has not opened its ports yet.</summary>
    AwaitsListener = 4,

    /// <summary>It served when its node fell silent, or when it was paused. It may answer, so it is better than no backend.</summary>
    Silent = 8,

    Serving = 16,

    /// <summary>It was started, and waits for its hooks, its health check or its readiness check.</summary>
    Started = 32,

    AnyStarting = Starting | Started | StartingAsService | AwaitsListener,
}

/// <summary>The properties of a task that tables depend on. A change of the task that leaves them equal concerns no other node.</summary>
/// <remarks>
/// A task's location is listed from its placement until its container is gone, whatever its state, so that its first and its last packet
/// get through.
/// </remarks>
/// <param name="Peer">The data address of its node.</param>
internal sealed record PlacedTask(TaskId Id, NodeEntry Node, string? Peer, IReadOnlyList<NetworkAttachment> Attachments, TaskPhases Phase)
{
    internal uint Hash { get; } = HashRange.Hash(Id.Value);

    /// <summary>The task's own name; null if it has none.</summary>
    internal string? Name { get; private init; }

    /// <summary>Null while it is not known.</summary>
    internal string? Hostname { get; private init; }

    /// <summary>False for a task that is only on the ingress network.</summary>
    internal bool HasNames { get; private init; }

    internal bool IsRunning { get; private init; }

    internal int Slot { get; private init; }

    /// <summary>The service's name leads to the task. <see cref="ServiceBackends"/> decides it from the phases of all tasks.</summary>
    internal bool IsBackend { get; init; }

    /// <summary>Published ports lead to it too. They never lead to a task whose health check has not passed.</summary>
    internal bool IsPortBackend => IsBackend && Phase is not (TaskPhases.StartingAsService or TaskPhases.Started);

    /// <summary>Null if no table lists the task.</summary>
    /// <param name="known">Its former entry. A container keeps its hostname when the values in the template change.</param>
    internal static PlacedTask? From(ClusterState state, ServiceTask? task, NodeDirectory nodes, PlacedTask? known)
    {
        if (task is not { NetworksAttachments.Count: > 0, Status.State: >= TaskState.Assigned, IsGone: false }
            || nodes.Find(task.NodeId) is not { Location.State: not null } node)
            return null;
        var hasNames = task.Spec.Networks.Count > 0;
        var hostname = hasNames ? known?.Hostname ?? TaskHostname.Find(state, task) : null;
        return new(task.Id, node, node.Location.Address, task.NetworksAttachments, PhaseOf(task, node.Location, hostname))
        {
            Name = task.Name, Hostname = hostname, HasNames = hasNames, IsRunning = task.Status.State == TaskState.Running,
            Slot = task.Slot,
        };
    }

    /// <summary>The address without its prefix length.</summary>
    internal static string Plain(string cidr) => cidr.IndexOf('/', StringComparison.Ordinal) is >= 0 and var end ? cidr[..end] : cidr;

    /// <remarks>
    /// A task counts as starting from the message that lets its node start it. A report of the start would come too late for a program
    /// that looks up its own name first.
    /// </remarks>
    private static TaskPhases PhaseOf(ServiceTask task, NodeLocation node, string? hostname)
    {
        if (task.IsServing)
            return node.IsUp ? TaskPhases.Serving : node.IsSilent ? TaskPhases.Silent : TaskPhases.None;
        if (task.DesiredState != TaskState.Running || !node.IsUp || task.IsStoppedByTool)
            return TaskPhases.None;
        return task.Status switch
        {
            { State: TaskState.Running, IsPaused: true } => TaskPhases.Silent,
            { State: TaskState.Starting, AwaitsListener: true } => TaskPhases.AwaitsListener,
            { State: TaskState.Starting } or { State: TaskState.Running, NotReady: true }
                when task.NetworksAttachments.SelectMany(a => a.Aliases).Append(task.ServiceName)
                    .Contains(hostname, StringComparer.OrdinalIgnoreCase) => TaskPhases.StartingAsService,
            { State: TaskState.Starting } => TaskPhases.Started,
            { State: < TaskState.Starting, Err: null } or { State: TaskState.Running, NotReady: true } => TaskPhases.Starting,
            _ => TaskPhases.None,
        };
    }
}
