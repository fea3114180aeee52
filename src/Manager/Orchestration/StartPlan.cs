using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.Orchestration;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Starts a prepared task when its delay is over, its slot's former task has ended, the services that it depends on are ready, its
/// victims have ended, and its owned volumes are on its node.
/// </summary>
internal static class StartPlan
{
    internal static SlotDecision Plan(Slot slot)
    {
        var context = slot.Context;
        DateTimeOffset? wake = null;
        var waitsForVolumes = false;
        foreach (var task in slot.Live)
        {
            if (task.DesiredState != TaskState.Ready || task.Status.State.IsTerminal())
                continue;
            waitsForVolumes |= SharedFolderMounts.AreMountedBy(task.Spec); // the record of a shared folder names no slot to wake
            if (task.NotBefore > context.Now)
            {
                wake = Decision.Earlier(wake, task.NotBefore);
            }
            else if (context.HoldsStartOf(task) is { } reason)
            {
                if (task.Status.State == TaskState.Ready && task.Status.Err != reason)
                    return new() { Explain = new(task.Id, reason, ProblemTypes.TaskAwaitsService.Code) };
                wake = Decision.Earlier(wake, DependencyConditions.FindEndOfWait(context.State, slot.Service, task));
            }
            else if (PreemptionRules.ExplainWait(context.State, task) is { } victims)
            {
                if (task.Status.State == TaskState.Ready && task.Status.Err != victims.Text)
                    return new() { Explain = victims.For(task) };
            }
            else if (MountWaitPlan.Plan(slot, task) is { } wait)
            {
                if (wait.Reason is { } why && task.Status.State == TaskState.Ready && task.Status.Err != why.Text)
                    return new() { Explain = why.For(task) };
                waitsForVolumes |= wait.IsForOthers;
            }
            else if (task.AwaitsHandover && (slot.Others(task).Any() || WaitsForEvictions(slot, task)))
            {
                continue;
            }
            else if (SharedAddresses.IsTaken(context.State, task))
            {
                continue;
            }
            else if (ExclusiveUntil(slot) is { } lost && lost > context.Now)
            {
                wake = Decision.Earlier(wake, lost);
            }
            else if (!slot.Tasks.Any(other => StillStops(context, other, task.NodeId)))
            {
                return SlotDecision.Desire(TaskState.Running, [task]);
            }
        }

        return wake is null && !waitsForVolumes ? SlotDecision.Nothing : new() { WakeAt = wake, WaitsForVolumes = waitsForVolumes };
    }

    /// <summary>A task that has no node yet may still be placed instead of the tasks that it evicts.</summary>
    private static bool WaitsForEvictions(Slot slot, ServiceTask task) =>
        task.Handover is { Evicts.Count: > 0 } && (!task.OccupiesNode || slot.EvictedBy(task).Any());

    /// <summary>
    /// Until when an exclusive task that has to stop counts as running although its node is silent: three missed heartbeats do not mean
    /// that it has ended.
    /// </summary>
    private static DateTimeOffset? ExclusiveUntil(Slot slot) =>
        slot.Tasks.Where(t => !t.IsLive && t.OccupiesNode && slot.IsExclusive(t)).Max(slot.Context.LostAt);

    /// <summary>
    /// The task has to stop but may still run, and its node can still report its end. If that node is silent, a task on another node does
    /// not wait for it. One that has no node yet does, because it may get the same. One on the same node always waits.
    /// </summary>
    private static bool StillStops(ServiceContext context, ServiceTask task, NodeId next) =>
        !task.IsLive && task.OccupiesNode && context.NodeOf(task) is { } node && (next == node.Id || !context.IsLeftOnFailedDisk(task))
        && (node.Status.State != NodeState.Down || next == node.Id || (context.IsOnSilentNode(task) && next.Value is not { Length: > 0 }));
}
