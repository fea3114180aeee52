using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>One service in one state at one time: the input of its plans. It computes once what all of its slots ask for.</summary>
internal sealed class ServiceContext(ClusterState state, Service service, DateTimeOffset now, IdSource ids)
{
    /// <summary>
    /// A node that has just come back takes no replacements yet: if the whole cluster had lost its network, the other nodes follow within
    /// this time, and the first one must not get the tasks of all.
    /// </summary>
    private static readonly TimeSpan RejoinGrace = TimeSpan.FromSeconds(10);

    private (TaskSpec? Spec, DateTimeOffset? Time) otherNode;
    private bool? isAtTaskLimit;

    internal ClusterState State => state;
    internal Service Service => service;
    internal DateTimeOffset Now => now;

    /// <summary>The reason why its tasks may not start yet; null when they may.</summary>
    internal string? HoldsStart { get; } = DependencyConditions.HoldsStart(state, service);

    /// <summary>A task that has to wait for other services is prepared while it waits.</summary>
    internal TaskState FirstDesiredState => HoldsStart is null ? TaskState.Running : TaskState.Ready;

    internal bool IsRollingBack => service.UpdateStatus?.State is UpdateState.RollbackStarted or UpdateState.RollbackPaused;

    internal Rollout Rollout => field ??= Rollout.From(IsRollingBack ? service.Spec.RollbackConfig : service.Spec.UpdateConfig);

    internal DateTimeOffset UpdateBegan => service.UpdateStatus?.StartedAt ?? now;

    private DateTimeOffset? RestartsSince { get; } = DependencyConditions.RestartsSince(state, service);

    internal bool IsAtTaskLimit => isAtTaskLimit ??= SlotPlan.IsAtTaskLimit(state);

    internal TaskId NextTaskId() => ids.NextTask();

    /// <summary>The task is as the service's spec wants it, so no update replaces it.</summary>
    internal bool IsUpToDate(ServiceTask task) =>
        ReferenceEquals(task.Spec, service.Spec.TaskTemplate) && !(task.CreatedAt < RestartsSince) && !MeshAddress.IsMissing(service, task)
        && task.HostPorts.SequenceEqual(HostPorts);

    /// <summary>The task's node is down, but may come back with its tasks.</summary>
    internal bool IsOnSilentNode(ServiceTask task) => NodeOf(task)?.Status is { State: NodeState.Down, SilentSince: not null };

    /// <summary>The task's node is drained, and still receives commands to stop tasks.</summary>
    internal bool IsOnDrainedNode(ServiceTask task) =>
        NodeOf(task) is { Status.State: not NodeState.Down, Spec.Availability: NodeAvailability.Drain };

    /// <summary>The time from which the task counts as lost with its node; null: the node is not down.</summary>
    internal DateTimeOffset? LostAt(ServiceTask task) =>
        NodeOf(task) is { Status.State: NodeState.Down } node ? NodeLoss.ReplacedAt(state, node) ?? now : null;

    internal bool IsLost(ServiceTask task) => LostAt(task) <= now;

    internal Node? NodeOf(ServiceTask task) => task.NodeId.Value is { Length: > 0 } ? state.Nodes.GetValueOrDefault(task.NodeId) : null;

    /// <summary>The time from which a node may take the task of a node that is down; null: no node is eligible.</summary>
    internal DateTimeOffset? OtherNodeAvailableAt(ServiceTask task)
    {
        if (!ReferenceEquals(otherNode.Spec, task.Spec))
            otherNode = (task.Spec, FirstAvailable(task.Spec.Placement));
        return otherNode.Time;
    }

    private IReadOnlyList<PortConfig> HostPorts => field ??= TaskSteps.HostPorts(service.Spec);

    private DateTimeOffset? FirstAvailable(Placement? placement)
    {
        DateTimeOffset? first = null;
        foreach (var node in state.Nodes.Values)
        {
            if (node is not { Status.State: NodeState.Ready, Spec.Availability: not NodeAvailability.Drain }
                || !PlacementConstraint.AllHold(placement, node))
                continue;
            first = Decision.Earlier(first, node.UpdatedAt + RejoinGrace);
            if (first <= now)
                break;
        }

        return first;
    }
}
