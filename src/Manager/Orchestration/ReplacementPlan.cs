using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The one decision on replacing a task, whatever the cause: when the old task stops, and when and how the new one is created. A task that
/// is created as ready is prepared on its node, and <see cref="StartPlan"/> starts it when the old one has ended.
/// </summary>
internal static class ReplacementPlan
{
    private static readonly ReplacementCause[] Causes = Enum.GetValues<ReplacementCause>();

    internal static SlotDecision Plan(Slot slot)
    {
        var waits = SlotDecision.Nothing;
        if (slot.Live is [])
            return waits;
        if (slot.Live is [var only] && IsUndisturbed(slot, only))
            return NeedsItsFiles(slot, only) ? BeginUpdate(slot) : waits;
        var now = slot.Context.Now;
        if (slot.Live.Length > 1)
            waits = new() { WakeAt = slot.Live.Select(slot.Context.LostAt).Where(lost => lost > now).Min() };
        foreach (var cause in Causes)
        {
            foreach (var task in slot.Live)
            {
                if (!Applies(cause, slot, task))
                    continue;
                var replacement = new Replacement(slot, task, cause);
                var (stopAt, createAt) = (replacement.StopAt, replacement.CreateAt);
                if (stopAt <= now || createAt <= now)
                {
                    return new()
                    {
                        Change = stopAt <= now ? [new(task.Id, TaskState.Shutdown)] : [],
                        Create = createAt <= now ? replacement.CreateTask() : null,
                        Disruption = stopAt <= now && QuorumPlan.CanWait(slot, task, cause) ? (task, cause) : null,
                        WakeAt = waits.WakeAt,
                    };
                }

                waits = new()
                {
                    WakeAt = Decision.Earlier(waits.WakeAt, Decision.Earlier(stopAt, createAt)),
                    WaitsForNodes = waits.WaitsForNodes || replacement.WaitsForNodes,
                };
            }
        }

        return DependsOnOtherSlots(slot) ? waits with { WaitsForMembers = true } : waits;
    }

    /// <summary>The update has reached the slot: creates its new task. Tasks that serve stay until that one can take over.</summary>
    internal static SlotDecision BeginUpdate(Slot slot) =>
        slot.Context.Rollout.StartFirst && !slot.WritesOwnedVolume(slot.Service.Spec.TaskTemplate)
            ? SlotDecision.Desire(TaskState.Shutdown, Superseded(slot)) with { Create = slot.CreateTask(slot.Context.FirstDesiredState) }
            : BeginHandover(slot, new());

    /// <summary>Creates a task that starts after the slot's old one has ended. It replaces a new task that has found no node.</summary>
    internal static SlotDecision BeginHandover(Slot slot, TaskHandover handover)
    {
        var superseded = Superseded(slot);
        var isNeeded = superseded.Count < slot.Live.Length || handover.Evicts.Count > 0;
        return SlotDecision.Desire(TaskState.Shutdown, superseded)
            with { Create = slot.CreateTask(TaskState.Ready) with { Handover = isNeeded ? handover : null } };
    }

    /// <summary>
    /// The tasks that a new one need not wait for. Those of an earlier update that do not serve would pile up beside the one that does. But
    /// a restart of a version that has run stays, while nothing shows that the new version can start.
    /// </summary>
    private static List<ServiceTask> Superseded(Slot slot)
    {
        var context = slot.Context;
        var superseded = slot.Live.Where(t => !t.IsServing || context.IsLost(t)).ToList();
        if (superseded.Count == slot.Live.Length && superseded.FindLast(IsRestarting) is { } restarting)
            superseded.Remove(restarting);
        return superseded;

        bool IsRestarting(ServiceTask task) => task is { AwaitsHandover: false, Status: { State: < TaskState.Running, Err: null } }
            && !context.IsLost(task) && context.KeepsVersionOf(task)
            && slot.Tasks.Any(t => t.RunningSince is not null && ReferenceEquals(t.Spec, task.Spec));
    }

    /// <summary>Beside a blocked update, an old task is replaced by its own version only while no slot serves the new one.</summary>
    private static bool DependsOnOtherSlots(Slot slot) => slot.Live.Any(SlotProgress.IsBlockedTask)
        && slot.Live.Any(task => !slot.Context.IsUpToDate(task) && !(task.IsServing && IsUndisturbed(slot, task)));

    /// <summary>The task no longer mounts its volume's present files, and no update is going to replace it.</summary>
    private static bool NeedsItsFiles(Slot slot, ServiceTask task)
    {
        if (slot.Context.State.Volumes.Count == 0 || !TaskVolumes.IsNextDetached(slot.Context.State, task))
            return false;
        var isAtRest = slot.Service is { Spec.Mode.IsJob: false, Migration: null, UpdateStatus: null or { IsCompleted: true } };
        var hasTried = slot.Tasks[^1].Id != task.Id && ReferenceEquals(slot.Tasks[^1].Spec, task.Spec);
        return isAtRest && !hasTried && slot.Context.IsUpToDate(task);
    }

    /// <summary>The common case, decided without asking for each cause: the slot's only task has no reason to leave.</summary>
    private static bool IsUndisturbed(Slot slot, ServiceTask task) => !task.Status.State.IsTerminal()
        && slot.Context.Index.EvictingSlots.Count == 0 && !TaskVolumes.MustFollow(slot.Context.State, task)
        && PreemptionRules.FindPreemptor(slot.Context.State, task) is null
        && (task.NodeId.Value is not { Length: > 0 }
            || (slot.Context.NodeOf(task) is { Status.State: not NodeState.Down, Spec.Availability: not NodeAvailability.Drain } node
                && node.Status.DataRootFailedAt is null && !AffinityRules.IsLeftBehind(slot.Context.State, task, node.Id)
                && !node.Evicts(slot.Context.State, task) && PlacementConstraint.AllHold(task.Spec.Placement, node)));

    private static bool Applies(ReplacementCause cause, Slot slot, ServiceTask task)
    {
        var (context, isGlobal, hasEnded) = (slot.Context, slot.Service.Spec.Mode.IsGlobal, task.Status.State.IsTerminal());
        return cause switch
        {
            ReplacementCause.Abandoned => IsAbandoned(slot, task),
            ReplacementCause.Ended => hasEnded || (!isGlobal && HasLeftCluster(context, task)),
            _ when hasEnded => false,
            ReplacementCause.Preempted => PreemptionRules.FindPreemptor(context.State, task) is not null,
            ReplacementCause.MoveFailed => task.Replaces?.Target is not null && MayFallBack(slot, task),
            ReplacementCause.VolumeMoved => TaskVolumes.MustFollow(context.State, task),

            // No other cause, and so no deadline, stops a task while its data is being copied.
            _ when TaskVolumes.MustFollow(context.State, task) => false,
            ReplacementCause.NodeSilent => !isGlobal && context.IsOnSilentNode(task),
            ReplacementCause.NodeDrained => context.MustLeaveNode(task),
            ReplacementCause.DiskFailed => context.LeavesFailedDisk(task),
            ReplacementCause.Superseded => context.MayStay(task) && IsSuperseded(slot, task),
            ReplacementCause.Rebalanced => context.MayStay(task) && slot.ReplacementOf(task) is { Replaces.Target: not null },
            ReplacementCause.Unneeded =>
                task is { IsServing: false, Replaces.Target: null } && slot.ReplacedBy(task) is { } old && context.MayStay(old),
            ReplacementCause.StandInEnded => task.Replaces?.IsStandIn == true && HasStoodIn(slot, task),
            ReplacementCause.Misplaced => context.IsMisplaced(task),
            ReplacementCause.Evicted => !context.IsPaused
                && context.Index.EvictingSlots.Keys.SelectMany(id => context.State.Tasks.InSlot(task.ServiceId, id))
                    .Any(t => context.IsPrepared(t) && context.IsUpToDate(t) && slot.EvictedBy(t).Any(e => e.Id == task.Id)),
            ReplacementCause.Outdated => slot.IsUpdatable && slot.UpdatesOf(task).Any(),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    /// <summary>A stand-in takes the slot only from a task that does not serve.</summary>
    private static bool IsSuperseded(Slot slot, ServiceTask old) =>
        slot.ReplacementOf(old) is { IsServing: true, Replaces: { Target: null } link } && !(link.IsStandIn == true && old.IsServing);

    private static bool HasStoodIn(Slot slot, ServiceTask standIn)
    {
        if (slot.ReplacedBy(standIn) is not { } old)
            return false;
        var isBack = old.IsServing && slot.Context.MayStay(old);
        return isBack || (!standIn.OccupiesNode && slot.Context.IsLost(old));
    }

    private static bool IsAbandoned(Slot slot, ServiceTask task)
    {
        var context = slot.Context;
        if (task.IsServing || slot.ReplacedBy(task) is not null || !slot.Others(task).Any())
            return false;
        if (!context.IsUpToDate(task))
            return task.AwaitsHandover;
        return (context.IsPaused && slot.Others(task).Any(t => !context.IsUpToDate(t)))
            || (task.AwaitsHandover && !task.Status.State.IsTerminal()
                && (context.IsLost(task) || context.MustLeaveNode(task) || context.IsMisplaced(task)));
    }

    /// <summary>The old task can keep the slot. Without it, a task that cannot have its node gives way to one that may take any.</summary>
    private static bool MayFallBack(Slot slot, ServiceTask moved) => moved.Status is { State: < TaskState.Assigned, Err: not null }
        || (slot.ReplacedBy(moved) is { } old && !old.Status.State.IsTerminal() && slot.Context.MayStay(old));

    private static bool HasLeftCluster(ServiceContext context, ServiceTask task) =>
        task.NodeId.Value is { Length: > 0 } && context.NodeOf(task) is null or { Status: { State: NodeState.Down, SilentSince: null } };
}
