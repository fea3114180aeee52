using Orchestrator.Manager.Disks;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Moves;

/// <summary>
/// Decides whether a move keeps its target. The leader's own move is cancelled when its reason is gone, and gets another target when this
/// one fails. A move that keeps a failing target stalls: the primary goes on trying, and runs the tasks if it may.
/// A task that ends during the copy ahead restarts there too. An operator's move is cancelled when a later constraint excludes its target.
/// </summary>
internal static class MoveTargetPlan
{
    /// <summary>Long enough for the target to restart.</summary>
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Shorter, because the service is down.</summary>
    private static readonly TimeSpan StoppedFailureTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The tasks of a shared folder wait in their calls, and lose their locks after 20 s.</summary>
    private static readonly TimeSpan SharedFailureTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A final copy that fails each time must not stop the service again and again.</summary>
    private static readonly TimeSpan FinalRetryDelay = TimeSpan.FromMinutes(10);

    internal static VolumeDecision Plan(VolumeGroup group, List<OwnedVolume> moving, VolumeMove move, DateTimeOffset now)
    {
        var (state, choice) = (group.State, new NodeChoice(group));
        if (moving.Exists(volume => volume.PrimaryIfUp(state) is null))
            return VolumeDecision.Nothing;
        var primaries = group.Volumes.Where(volume => volume.PinsTasks(state)).Select(volume => volume.Primary).Distinct().ToList();
        var canStay = primaries is [var only] && choice.CanKeep(only);
        var target = state.Nodes.GetValueOrDefault(move.Target);
        var isNeeded = move.LeavesFullDisk ? FullDiskPlan.IsStillNeeded(group, move) : !canStay;
        if (target is null || (move.IsRequested && !group.IsAllowedOn(target))
            || (!move.IsRequested && !move.IsStopping && (!isNeeded || !group.IsUsed)))
            return VolumeDecision.Edit(moving.Select(VolumeEdits.Cancel));

        if (Hurry(group, moving, move, choice) is [_, ..] hurried)
            return VolumeDecision.Edit(hurried);

        var isDown = target.Status.State != NodeState.Ready;
        var isUnfit = !isDown && !choice.CanTake(move.Target);
        var hasError = moving.Exists(volume => volume.Progress is { Error: not null, IsBlocked: false });
        var isFailing = isDown || hasError || (!move.IsStopping && (isUnfit || IsRejected(group, move)));
        if (moving.Exists(volume => isFailing == (volume.Move!.FailingSince is null)))
            return Change(moving, m => m with { FailingSince = isFailing ? m.FailingSince ?? now : null });
        var isCaughtUp = moving.TrueForAll(volume => volume.Progress is { IsCaughtUp: true });
        var canRestart = primaries is [var source] && choice.CanRestartOn(source);
        if (moving.Exists(volume => volume.Move!.StalledUntil is not null)
            && (!(move.IsRestart ? canRestart : canStay) || (!isFailing && !(move.StalledUntil > now) && isCaughtUp)))
            return Change(moving, m => m with { StalledUntil = null, IsRestart = false });
        if (canRestart && !isFailing && !isCaughtUp && AwaitsCopy(group, moving, move))
            return Change(moving, m => m with { StalledUntil = now, IsRestart = true });
        if (move.FailingSince is not { } since)
            return VolumeDecision.WaitFor(VolumeWaits.Capacity, move.StalledUntil > now ? move.StalledUntil : null);

        var stoppedTimeout = group.HasSharedFolder ? SharedFailureTimeout : StoppedFailureTimeout;
        var due = state.CountedFrom(since) + (move.IsStopping ? stoppedTimeout : FailureTimeout);
        if (due > now && (!isUnfit || move.IsRequested))
            return VolumeDecision.WaitFor(VolumeWaits.Capacity, due);
        if (move is { IsRequested: false, LeavesFullDisk: false } && FindOther(choice, move, primaries) is { } other)
        {
            var next = new VolumeMove { Number = 0, Target = other,
                FailedTargets = [.. move.FailedTargets.Where(n => n != other), move.Target] };
            return MovePlan.Align(group, next);
        }

        var until = move.IsStopping && !isDown ? now + FinalRetryDelay : now;
        return canStay && move.StalledUntil is null && due <= now
            ? VolumeDecision.Edit(moving.Select(volume => VolumeEdits.Rewind(volume, volume.Move! with { StalledUntil = until })))
            : VolumeDecision.WaitFor(VolumeWaits.Capacity, due > now ? due : null);
    }

    /// <summary>A shutdown has no time for a slow copy. A standby takes the target's place, and else the limit goes.</summary>
    private static List<OwnedVolume> Hurry(VolumeGroup group, List<OwnedVolume> moving, VolumeMove move, NodeChoice choice)
    {
        if (move.IsStopping || !moving.Exists(volume => volume.PrimaryIfUp(group.State) is { Status.ShutdownAt: not null }))
            return [];
        var hasCopies = moving.TrueForAll(volume => volume.CopyOn(move.Target) is not null || volume.Progress is { IsCaughtUp: true });
        NodeId[] excluded = [.. moving.Select(volume => volume.Primary), .. move.FailedTargets, move.Target];
        return !hasCopies && choice.FindTarget(excluded) is { } standby
            ? moving.ConvertAll(volume => VolumeEdits.BeginMove(volume, new() { Number = 0, Target = standby }))
            : [.. moving.Where(v => v.Move!.BytesPerSecond > 0).Select(v => v with { Move = v.Move! with { BytesPerSecond = 0 } })];
    }

    /// <summary>The copy ahead is under way, and a slot has no task left on the primary: it would be down until the move ends.</summary>
    private static bool AwaitsCopy(VolumeGroup group, List<OwnedVolume> moving, VolumeMove move) =>
        move is { IsStopping: false, StalledUntil: null } && moving.TrueForAll(volume => volume.Progress is not null)
        && group.Live.GroupBy(task => (task.ServiceId, task.Slot)).Any(slot => slot.All(task => task.NodeId != moving[0].Primary));

    /// <summary>Failed targets come last, and are tried in turn: the operator may repair any of them.</summary>
    private static NodeId? FindOther(NodeChoice choice, VolumeMove move, List<NodeId> primaries)
    {
        // A node that has only some of the volumes can receive the others.
        var complete = primaries.Count == 1 ? primaries : [];
        return choice.FindTarget([.. complete, .. move.FailedTargets, move.Target])
            ?? move.FailedTargets.Except(complete).Where(choice.CanTake).Select(node => (NodeId?)node).FirstOrDefault();
    }

    /// <summary>A replacement could not be prepared on the target, and none has been since.</summary>
    private static bool IsRejected(VolumeGroup group, VolumeMove move) => move.StalledUntil is null && group.Live.Any(old => old.MayRun
        && group.State.Tasks.InSlot(old.ServiceId, new(old.Slot))
            .LastOrDefault(t => t.NodeId == move.Target && t.Status.State >= TaskState.Ready)
            is { Status.State: TaskState.Rejected } rejected && rejected.CreatedAt >= old.CreatedAt);

    private static VolumeDecision Change(List<OwnedVolume> moving, Func<VolumeMove, VolumeMove> change) =>
        VolumeDecision.Edit(moving.Select(volume => volume with { Move = change(volume.Move!) }));
}
