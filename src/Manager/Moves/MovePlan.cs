using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Disks;
using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Moves;

/// <summary>Takes the volumes of a group through the steps of a move. Each step waits until all of them have reached it.</summary>
internal static class MovePlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now)
    {
        var state = group.State;
        var moving = group.Volumes.Where(volume => volume.Move is not null).ToList();
        if (moving.FindAll(volume => volume.Move!.IsCancelled) is [_, ..] cancelled)
        {
            // A task that is prepared on the target must not outlive the move: under "volume-data local" it would start
            // there, without the data.
            // While the primary is away, the target's copy may be the last one.
            return VolumeDecision.Edit(cancelled
                .Where(v => v.PrimaryIfUp(state) is not null || !v.Follows(state))
                .Where(v => !v.Tasks(state).Any(t => t.IsLive && t.OccupiesNode && t.NodeId == v.Move!.Target))
                .Select(v => VolumeEdits.EndMove(state, v)));
        }

        if (moving.Count == 0)
            return Begin(group).OrElse(() => FullDiskPlan.Plan(group, now));
        var move = moving.Select(volume => volume.Move!).OrderByDescending(m => m.IsRequested).First();
        return Align(group, move).OrElse(() => Finish(group, moving, move, now))
            .OrElse(() => MoveTargetPlan.Plan(group, moving, move, now)).OrElse(() => Advance(group, moving));
    }

    /// <summary>Moves the volumes that follow their tasks if they are on several nodes, or if the tasks cannot stay on theirs.</summary>
    private static VolumeDecision Begin(VolumeGroup group)
    {
        var state = group.State;
        var following = group.Volumes.Where(volume => volume.Follows(state)).ToList();
        if (following.Count == 0 || !group.IsUsed
            || following.Exists(v => v.Reset is not null || v.PrimaryIfUp(state) is null))
            return VolumeDecision.Nothing;
        var choice = new NodeChoice(group);

        // A volume that has just been restored or promoted stays. Else the one with the most data does.
        var primaries = following.OrderBy(v => v.IsActive && v.Origin.Kind is not (VolumeOriginKind.Restore or VolumeOriginKind.Failover))
            .ThenByDescending(volume => volume.Status.SizeBytes).Select(volume => volume.Primary).Distinct().ToList();
        if (primaries is [var only] && choice.NeedsNoMove(only))
            return VolumeDecision.WaitFor(choice.HasUnplaced ? VolumeWaits.Capacity : VolumeWaits.None);
        var target = primaries.Select(node => (NodeId?)node).FirstOrDefault(node => choice.CanTake(node!.Value))
            ?? choice.FindTarget(primaries);
        var leaving = following.FindAll(volume => volume.Primary != target);
        return target is null || !leaving.TrueForAll(CanSend)
            ? VolumeDecision.WaitFor(VolumeWaits.Capacity)
            : VolumeDecision.Edit(leaving.Select(volume => VolumeEdits.BeginMove(volume, new() { Number = 0, Target = target.Value })));
    }

    /// <summary>Sends all volumes to the move's target, also one that has joined the group during the move.</summary>
    internal static VolumeDecision Align(VolumeGroup group, VolumeMove move) => VolumeDecision.Edit(group.Volumes
        .Where(volume => volume.Move is { } own
            ? own.Target != move.Target
            : volume.Follows(group.State) && volume.Primary != move.Target && CanSend(volume))
        .Select(volume => volume.Primary == move.Target
            ? VolumeEdits.Cancel(volume)
            : VolumeEdits.BeginMove(volume, move with { IsStopping = false, IsFinal = false })));

    private static bool CanSend(OwnedVolume volume) => volume is { IsActive: true, Reset: null };

    /// <summary>While the target is down the source keeps the epoch, so that the tasks can go back.</summary>
    private static VolumeDecision Finish(VolumeGroup group, List<OwnedVolume> moving, VolumeMove move, DateTimeOffset now) =>
        moving.TrueForAll(volume => volume is { Move.IsFinal: true, Progress.IsComplete: true })
        && group.State.Nodes.GetValueOrDefault(move.Target) is { Status.State: NodeState.Ready }
            ? VolumeDecision.Edit(moving.Select(volume => Arrive(group.State, volume, move.Target, now)))
            : VolumeDecision.Nothing;

    /// <summary>A source that shuts down swaps roles with its standby: it is back soon, and another node would need a full copy.</summary>
    private static OwnedVolume Arrive(ClusterState state, OwnedVolume volume, NodeId target, DateTimeOffset now)
    {
        var fullDisk = volume.Move is { LeavesFullDisk: true, IsRequested: false } ? new FullDiskMove(volume.Primary, now) : null;
        var next = VolumeEdits.BeginEpoch(state, volume, target, new() { Kind = VolumeOriginKind.Move, FullDisk = fullDisk });
        return volume.Standbys.Contains(target) && state.Nodes.GetValueOrDefault(volume.Primary) is { Status.ShutdownAt: not null }
            ? next with { Standbys = [.. next.Standbys, volume.Primary] }
            : next;
    }

    private static VolumeDecision Advance(VolumeGroup group, List<OwnedVolume> moving)
    {
        var state = group.State;
        if (moving.Exists(volume => volume.Move!.StalledUntil is not null || volume.PrimaryIfUp(state) is null))
            return VolumeDecision.Nothing;
        if (moving.FindAll(volume => !volume.Move!.IsStopping) is [_, ..] ahead)
        {
            return ahead.TrueForAll(volume => volume is { Move.FailingSince: null, Progress: { IsCaughtUp: true, Error: null } })
                && group.Live.All(task => IsPrepared(group, task) && !IsAwaitedJob(state, task, ahead) && !IsNeededByMigration(state, task))
                ? VolumeDecision.Edit(ahead.Select(volume => volume with { Move = volume.Move! with { IsStopping = true } }))
                : VolumeDecision.Nothing;
        }

        return moving.Exists(volume => volume.MayBeWritten(state))
            ? VolumeDecision.Nothing
            : VolumeDecision.Edit(moving.Where(v => !v.Move!.IsFinal).Select(v => v with { Move = v.Move! with { IsFinal = true } }));
    }

    /// <summary>A move that only the specs of other services call for waits for the end of a job's task.</summary>
    private static bool IsAwaitedJob(ClusterState state, ServiceTask task, List<OwnedVolume> moving) =>
        task is { JobIteration: not null, MayRun: true } && !moving.Exists(volume => volume.Move!.IsRequested)
        && state.Nodes.GetValueOrDefault(task.NodeId) is
            { Status: { State: NodeState.Ready, ShutdownAt: null }, Spec.Availability: not NodeAvailability.Drain } node
        && NodeFit.Allows(node, task.Spec);

    private static bool IsNeededByMigration(ClusterState state, ServiceTask task) =>
        Migrations.Needs(state, task) && state.Nodes.GetValueOrDefault(task.NodeId) is { StopsAllTasks: false };

    /// <summary>
    /// The task's slot can go on at the target at once. A task that waits for the old one's address cannot do more.
    /// </summary>
    private static bool IsPrepared(VolumeGroup group, ServiceTask task) =>
        !TaskVolumes.MustFollow(group.State, task) || !task.MayRun || task.JobIteration is not null
            || !TaskVolumes.IsReplaced(group.State, task)
        || TaskVolumes.Successors(group.State, task)
            .Where(next => !PreemptionRules.ListAwaited(group.State, next).Any())
            .Any(next => next.Status is { State: >= TaskState.Ready } or { State: TaskState.New, Err: not null });
}
