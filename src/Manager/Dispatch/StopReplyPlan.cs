using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Decides whether a node may go on with its planned stop. It waits only for steps that can succeed, and the node bounds each wait.
/// </summary>
internal static class StopReplyPlan
{
    /// <summary>The control loop begins a move in its next turn, unless the standby lacks the resources for the tasks.</summary>
    private static readonly TimeSpan MoveStartTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A move that has failed for this long does not hold up the shutdown.</summary>
    private static readonly TimeSpan MoveFailureTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The longest wait of a task with data for its stop signal, and that of one whose data is being copied ahead. Providers cut the power
    /// from 30 s after a stop in their console, and most of them after 90 s.
    /// </summary>
    private static readonly TimeSpan SignalTimeout = TimeSpan.FromSeconds(15), MovingSignalTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Without a planned stop in the cluster, it reads only the managers.</summary>
    internal static StopReply? Plan(ClusterState state, NodeId id, PlannedStop? announced, DateTimeOffset now)
    {
        var losesLeases = LosesQuorum(state) && PrimariesWithoutLease(state, id).Contains(id);
        return (announced is not null || losesLeases) && state.Nodes.TryGetValue(id, out var node)
            ? new()
            {
                Stored = Confirm(state, node), LosesLeases = losesLeases, IsReady = IsReady(state, node, now),
                DueTasks = [.. state.Tasks.OnNode(id).Where(task => IsDue(state, node, task, now)).Select(task => task.Id)],
            }
            : null;
    }

    internal static bool IsReady(ClusterState state, Node node, DateTimeOffset now)
    {
        if (LosesQuorum(state) && PrimariesWithoutLease(state, node.Id).Select(state.Nodes.GetValueOrDefault).Any(WouldFreeze))
            return false;
        if (!node.StopsAllTasks && PublicAddresses.DelayStop(state, node, now))
            return false;
        return node.Status.ShutdownAt is null
            || !(state.Tasks.OnNode(node.Id).Any(task => node.StopsAllTasks ? task.OccupiesNode : DelaysHandover(state, node, task))
                || (node.StopsAllTasks && state.ClusterVolumeIndex.PublishedOn(node.Id).Any())
                || Volumes(state, node.Id).Any(volume => IsLeaving(state, node, volume, now) || IsArriving(state, node, volume)));
    }

    /// <summary>A node that reads its suspension in the reply thaws all containers, so one that is fenced must not read it.</summary>
    private static PlannedStop? Confirm(ClusterState state, Node node) =>
        node.Status.Stop is { FailoverSuspendedAt: not null } stop && Volumes(state, node.Id).Any(volume => volume.Fences(node.Id))
            ? stop with { FailoverSuspendedAt = null }
            : node.Status.Stop;

    /// <summary>A migration and the quorum of a clustered program come first: without them a clean stop saves nothing.</summary>
    private static bool IsDue(ClusterState state, Node node, ServiceTask task, DateTimeOffset now) =>
        now - node.Status.ShutdownAt >= (TaskVolumes.MustFollow(state, task) ? MovingSignalTimeout : SignalTimeout)
        && task is { IsServing: true, Slot: > 0, JobIteration: null } && TaskVolumes.WritesStorage(task.Spec) && !node.Evicts(state, task)
        && !DelaysHandover(state, node, task);

    private static IEnumerable<OwnedVolume> Volumes(ClusterState state, NodeId node) =>
        state.VolumeIndex.OnNode(node).Select(name => state.Volumes[name]);

    private static bool IsAway(Node? node) => node?.Status is null or { State: NodeState.Down } or { Stop.Stage: not StopStage.None };

    private static bool LosesQuorum(ClusterState state) =>
        state.NodeIndex.Managers.Values.Any(manager => manager.Status.Stop is { Stage: not StopStage.None })
        && state.NodeIndex.Managers.Values.Count(IsAway) * 2 >= state.NodeIndex.Managers.Count;

    /// <summary>The primaries of the node's volumes that cannot get a lease from their standbys.</summary>
    private static IEnumerable<NodeId> PrimariesWithoutLease(ClusterState state, NodeId node) => Volumes(state, node)
        .Where(volume => volume.Standbys.Select(state.Nodes.GetValueOrDefault).Any(IsAway)).Select(volume => volume.Primary);

    private static bool WouldFreeze(Node? primary) => primary is { Status: { State: NodeState.Ready, Stop: not { IsUnfenced: true } } };

    /// <summary>The wait includes the replacement's start, which may need this node as the only manager, or for its image.</summary>
    private static bool DelaysHandover(ClusterState state, Node node, ServiceTask task)
    {
        if (Migrations.Needs(state, task))
            return true;
        if (!node.Evicts(state, task))
            return task.IsServing && HasStartingPeer(state, task);
        var others = state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).Where(other => other.IsLive && other.Id != task.Id);
        return task.IsLive
            ? task.OccupiesNode && !others.Any(next => next.Status is { State: < TaskState.Assigned, Err: not null })
            : task.OccupiesNode || others.Any(next => next.Replaces?.TaskId == task.Id && IsStarting(state, next));
    }

    /// <summary>A set may need this member for its quorum until another one is back, as after the reboot of the host before.</summary>
    private static bool HasStartingPeer(ClusterState state, ServiceTask task) =>
        state.Services.TryGetValue(task.ServiceId, out var service) && MemberSets.Includes(service.Spec)
        && state.Tasks.IndexFor(service.Id).HeldSlots <= MemberSets.MaxMembers
        && state.Tasks.OfService(service.Id).Any(peer => peer.DesiredState == TaskState.Running && IsStarting(state, peer));

    private static bool IsStarting(ClusterState state, ServiceTask task) => task is { IsLive: true, OccupiesNode: true, IsServing: false }
        && !IsAway(state.Nodes.GetValueOrDefault(task.NodeId));

    private static bool IsLeaving(ClusterState state, Node node, OwnedVolume volume, DateTimeOffset now)
    {
        if (volume.Primary != node.Id)
            return false;
        if (volume.Move is not { IsCancelled: false } move)
            return now - node.Status.ShutdownAt < MoveStartTimeout && volume.Standbys.Any(id => volume.CopyOn(id) is not null && Takes(id));
        return (move.IsFinal || Takes(move.Target)) && volume.Progress is not { IsBlocked: true }
            && !(now - move.FailingSince > MoveFailureTimeout);

        bool Takes(NodeId id) => state.Nodes.TryGetValue(id, out var target) && NodeFit.TakesVolumes(target);
    }

    /// <summary>The volume has moved from this node, and its tasks are starting there for the first time.</summary>
    private static bool IsArriving(ClusterState state, Node node, OwnedVolume volume) =>
        volume.Origin.Kind == VolumeOriginKind.Move && volume.Standbys.Contains(node.Id)
        && volume.Tasks(state).Any(task => task.NotBefore is null && task.RunningSince is null && IsStarting(state, task));
}
