using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// The one decision on replacing a task, whatever the cause: when the old task stops, and when and how the new one is created. A task that
/// is created as ready is prepared on its node, and <see cref="StartPlan"/> starts it when the old one has ended.
/// </summary>
internal static class ReplacementPlan
{
    private static readonly ReplacementCause[] Causes = Enum.GetValues<ReplacementCause>();

    internal static SlotDecision Plan(Slot slot) => Plan(slot, ReplacementRequest.None);

    internal static SlotDecision Plan(Slot slot, ReplacementRequest request)
    {
        if (request != ReplacementRequest.None)
            return Begin(slot, request);
        var waits = SlotDecision.Nothing;
        if (slot.Live is [] || (slot.Live is [var only] && IsUndisturbed(slot, only)))
            return waits;
        var now = slot.Context.Now;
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
                    };
                }

                waits = new()
                {
                    WakeAt = Decision.Earlier(waits.WakeAt, Decision.Earlier(stopAt, createAt)),
                    WaitsForNodes = waits.WaitsForNodes || replacement.WaitsForNodes,
                };
            }
        }

        return waits;
    }

    /// <summary>The common case, decided without asking for each cause: the slot's only task has no reason to leave.</summary>
    private static bool IsUndisturbed(Slot slot, ServiceTask task) => !task.Status.State.IsTerminal()
        && (task.NodeId.Value is not { Length: > 0 }
            || (slot.Context.NodeOf(task) is { Status.State: not NodeState.Down, Spec.Availability: not NodeAvailability.Drain } node
                && PlacementConstraint.AllHold(task.Spec.Placement, node)));

    private static bool Applies(ReplacementCause cause, Slot slot, ServiceTask task)
    {
        var (context, isGlobal, hasEnded) = (slot.Context, slot.Service.Spec.Mode.IsGlobal, task.Status.State.IsTerminal());
        return cause switch
        {
            ReplacementCause.Ended => hasEnded || (!isGlobal && HasLeftCluster(context, task)),
            _ when hasEnded => false,
            ReplacementCause.NodeSilent => !isGlobal && context.IsOnSilentNode(task),
            ReplacementCause.NodeDrained => context.IsOnDrainedNode(task),
            ReplacementCause.Superseded => MayStay(context, task) && slot.ReplacementOf(task) is { IsServing: true },
            ReplacementCause.Unneeded => !task.IsServing && slot.ReplacedBy(task) is { } old && MayStay(context, old),
            ReplacementCause.Misplaced =>
                !isGlobal && context.NodeOf(task) is { } node && !PlacementConstraint.AllHold(task.Spec.Placement, node),
            ReplacementCause.Outdated => slot.Service.UpdateStatus is { IsInProgress: true } && slot.IsUpdatable
                && !context.IsUpToDate(task) && slot.Live.Any(context.IsUpToDate),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }

    private static bool MayStay(ServiceContext context, ServiceTask task) =>
        !context.IsOnDrainedNode(task) && !context.IsOnSilentNode(task);

    private static bool HasLeftCluster(ServiceContext context, ServiceTask task) =>
        task.NodeId.Value is { Length: > 0 } && context.NodeOf(task) is null or { Status: { State: NodeState.Down, SilentSince: null } };

    private static SlotDecision Begin(Slot slot, ReplacementRequest request)
    {
        var context = slot.Context;
        if (request == ReplacementRequest.Update && context.Rollout.StartFirst)
        {
            // Tasks of an earlier update that do not serve are useless, and would pile up beside the one that does.
            return SlotDecision.Desire(TaskState.Shutdown, slot.Live.Where(t => !t.IsServing || context.IsLost(t)))
                with { Create = slot.CreateTask(context.FirstDesiredState) };
        }

        // A new task that waits for a node is created again as ready, so that it starts after the old one has ended.
        var placed = slot.Live.FirstOrDefault(t => t.OccupiesNode && context.IsUpToDate(t));
        return SlotDecision.Desire(TaskState.Shutdown, slot.Live.Where(t => t.Id != placed?.Id))
            with { Create = placed is null ? slot.CreateTask(TaskState.Ready) : null };
    }
}
