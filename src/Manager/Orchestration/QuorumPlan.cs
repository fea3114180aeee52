using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Keeps the quorum of a set of members: an update, a drain, a rebalancing, a changed constraint or the move of a volume stops a member
/// only while fewer members than the parallelism are absent. Starts and restarts never wait here, so members that need each other come up
/// together.
/// </summary>
internal static class QuorumPlan
{
    /// <summary>The step of <see cref="ReplacementPlan"/>, unless it stops a member that has to wait for its turn.</summary>
    internal static SlotDecision Plan(Slot slot)
    {
        var step = ReplacementPlan.Plan(slot);
        if (step.Disruption is not var (task, _) || slot.Context.Members is not { } set || !NeedsTurn(slot, step) || HasTurn(set, slot))
            return step;
        var wakeAt = Decision.Earlier(step.WakeAt, task.IsServing ? null : RecoversBy(task));
        return new() { WaitsForMembers = true, WaitsForNodes = true, WakeAt = wakeAt };
    }

    /// <summary>
    /// Nothing breaks if the task runs on despite this cause. The final copy of a move waits for the task's end; a task whose volume has
    /// another primary, or is to get other data, must stop at once. So must members that share a volume: none starts again before all
    /// have stopped.
    /// </summary>
    internal static bool CanWait(Slot slot, ServiceTask task, ReplacementCause cause) => cause == ReplacementCause.VolumeMoved
        ? TaskVolumes.Used(slot.Context.State, task).All(v => v.Primary == task.NodeId && v is { Reset: null, Move: not { IsFinal: true } }
            && v.Users.All(user => user.ServiceId != task.ServiceId || user.Slot == task.Slot))
        : cause is ReplacementCause.Outdated or ReplacementCause.NodeDrained or ReplacementCause.Misplaced or ReplacementCause.Rebalanced;

    /// <summary>The step takes a member from the set, and waiting for the others can keep the quorum.</summary>
    internal static bool NeedsTurn(Slot slot, SlotDecision step)
    {
        var context = slot.Context;
        if (step.Disruption is not var (task, cause) || slot.Others(task).Any(other => MemberSet.Serves(context, other)))
            return false;
        if (context.NodeOf(task) is { StopsAllTasks: true })
            return false;
        var mayRecover = task.Status is { State: TaskState.Running, NotReady: true } && RecoversBy(task) > context.Now;
        if (!MemberSet.Serves(context, task) && !(mayRecover && context.LostAt(task) is null))
            return false;

        // An update that accepts failures, or that stops several tasks to make space for one, would wait for slots that cannot come back.
        // So would a drain of the last nodes that can run the service.
        return cause == ReplacementCause.Outdated
            ? context.Rollout is { OnFailure: not FailureAction.Continue, MaxFailureRatio: 0 } && context.Index.EvictingSlots.Count == 0
            : context.OtherNodeAvailableAt(task) is not null;
    }

    /// <summary>The reason for the status of an update whose next member waits; null if none does.</summary>
    internal static string? Explain(ServiceContext context)
    {
        if (context.Members is not { } set || set.Due.FirstOrDefault(slot => !HasTurn(set, slot)) is not { } next
            || set.Absent.FirstOrDefault(slot => slot.Id != next.Id) is not { } absent)
            return null;
        return $"waits for {Name(absent)} to be ready: stopping {Name(next)} now could cost the quorum";
    }

    /// <summary>Slots that are planned in one state must agree, so those that are due before this one count as absent.</summary>
    private static bool HasTurn(MemberSet set, Slot slot) =>
        set.Absent.Union(set.Due.Where(other => other.Id.CompareTo(slot.Id) < 0)).Count(other => other.Id != slot.Id)
            < slot.Context.Rollout.Parallelism;

    private static DateTimeOffset RecoversBy(ServiceTask task) => task.UpdatedAt + MemberSet.RecoveryTime;

    private static string Name(Slot slot) => slot.Id.Number > 0
        ? FormattableString.Invariant($"{slot.Service.Spec.Name}.{slot.Id.Number}")
        : $"{slot.Service.Spec.Name} on {slot.Context.State.Nodes[slot.Id.Node].Description?.Hostname ?? slot.Id.Node.Value}";
}
