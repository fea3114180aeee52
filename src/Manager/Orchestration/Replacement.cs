using System.Diagnostics;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The rules of <see cref="ReplacementPlan"/> for one task and one cause. A time of null means "not in this state".</summary>
/// <remarks>
/// A drain is always carried out in the end. If no node can take the replacement, the task is stopped after <see cref="PlacementTimeout"/>,
/// or at once when no other node could ever take it. If the replacement has a node but does not get to run, the task is stopped after
/// <see cref="StartTimeout"/>. Until then <c>service ps</c> shows the replacement and why it waits.
/// </remarks>
internal readonly struct Replacement(Slot slot, ServiceTask task, ReplacementCause cause)
{
    /// <summary>Long enough for a restarting node to come back, when hosts are drained one after the other.</summary>
    private static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);

    /// <summary>In this time a replacement pulls its image and becomes healthy, or it fails and is tried again.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private readonly ServiceTask? successor = slot.SuccessorOf(task);

    /// <summary>The time at which the old task must stop.</summary>
    internal DateTimeOffset? StopAt => cause switch
    {
        ReplacementCause.NodeSilent when successor is not null => At(successor.IsServing || successor.Status.State == TaskState.Complete),
        ReplacementCause.NodeSilent => RepresentsSlot ? null : Context.LostAt(task),

        // A rejected task failed during its preparation. It stays visible as the slot's task during the delay.
        ReplacementCause.Ended when task.Status.State == TaskState.Rejected && IsRestarted => task.UpdatedAt + RestartRule.Delay(task),
        ReplacementCause.NodeDrained when !StopsFirst => (successor ?? FailedReplacement) is { } next ? Deadline(next) : null,
        ReplacementCause.Outdated => At(Context.IsLost(task) || HasServingUpdate(slot)),
        _ => Now,
    };

    /// <summary>The time at which the new task is created.</summary>
    internal DateTimeOffset? CreateAt => cause switch
    {
        ReplacementCause.NodeSilent when NeedsOtherNode =>
            Context.IsLost(task) ? Context.OtherNodeAvailableAt(task) : Context.LostAt(task),
        ReplacementCause.Ended when IsRestarted => StopAt,
        ReplacementCause.NodeDrained => At(MayMove && successor is null && (StopsFirst || FailedReplacement is null)),
        ReplacementCause.Misplaced => At(MayMove && slot.Live.Length == 1),
        _ => null,
    };

    /// <summary>The task is lost, and no other node is eligible for it.</summary>
    internal bool WaitsForNodes => cause == ReplacementCause.NodeSilent && NeedsOtherNode && CreateAt is null;

    private ServiceContext Context => slot.Context;
    private DateTimeOffset Now => Context.Now;

    /// <summary>Whether the old task must have ended before the new one starts. A job's work must not be done twice at a time.</summary>
    private bool StopsFirst => cause switch
    {
        ReplacementCause.NodeSilent => false,
        ReplacementCause.NodeDrained => !MayMove || slot.Service.Spec.Mode.IsJob || slot.IsExclusive(task) || !task.IsServing
            || (successor is null && Context.State.NodeIndex.Drained.Count == Context.State.Nodes.Count),
        ReplacementCause.Ended or ReplacementCause.Misplaced => true,
        _ => throw new UnreachableException($"no task is created for the cause {cause}"),
    };

    /// <summary>With the restart condition <c>none</c> a task is never replaced: nobody knows whether a lost one has ended.</summary>
    private bool MayMove => !slot.Service.Spec.Mode.IsGlobal && RestartRule.MayMove(task);

    private bool IsNewest => slot.Live[^1].Id == task.Id;

    /// <summary>No other live task stands for the slot: neither a newer one, nor one that this task was to replace.</summary>
    private bool RepresentsSlot => IsNewest && slot.ReplacedBy(task) is null;

    /// <summary>A replacement that failed for good is not followed by another one.</summary>
    private bool NeedsOtherNode => successor is null && RepresentsSlot && MayMove && !GivenUpReplacements(slot, task).Any();

    /// <summary>The replacement of this drain that failed for good. One of an earlier drain does not count.</summary>
    private ServiceTask? FailedReplacement =>
        GivenUpReplacements(slot, task).LastOrDefault() is { } failed && failed.Replaces!.Until + PlacementTimeout > Now ? failed : null;

    /// <summary>A lost task did not fail: the next task does not wait, and no attempt is counted.</summary>
    private bool HasFailed => task.Status.State is not TaskState.Orphaned && task.Status.State.IsTerminal();

    /// <summary>
    /// The ended task is followed by another one. Of several live tasks only the newest is, or the slot would keep too many. A replacement
    /// is not if the task that it was to replace can stay after all.
    /// </summary>
    private bool IsRestarted => IsNewest && successor is null
        && (!slot.Service.Spec.Mode.IsGlobal || Context.State.Nodes.ContainsKey(slot.Id.Node))
        && (slot.ReplacedBy(task) is not { } old || Context.IsOnDrainedNode(old) || Context.IsOnSilentNode(old))
        && (HasFailed ? RestartRule.WantsAnother(task, slot.Tasks, Now) : RestartRule.MayMove(task));

    internal NewTask CreateTask()
    {
        // The deadline also counts after a silent node, which may come back drained.
        if (!StopsFirst)
            return slot.CreateTask(Context.FirstDesiredState, replaces: new() { TaskId = task.Id, Until = Now + StartTimeout });

        // After a task that ran, the next one is prepared during the delay. A rejected task's delay is over by now.
        DateTimeOffset? notBefore = !HasFailed ? null : task.Status.State == TaskState.Rejected ? Now : Now + RestartRule.Delay(task);
        return slot.CreateTask(TaskState.Ready, notBefore, slot.ReplacedBy(task) is null ? null : task.Replaces);
    }

    private static bool HasServingUpdate(Slot slot) =>
        slot.Live.Any(t => t.IsServing && slot.Context.IsUpToDate(t) && !slot.Context.IsLost(t));

    private static IEnumerable<ServiceTask> GivenUpReplacements(Slot slot, ServiceTask task) =>
        slot.Tasks.Where(t => t.Replaces?.TaskId == task.Id && slot.IsGivenUp(t));

    private DateTimeOffset? At(bool isDue) => isDue ? Now : null;

    /// <summary>The time at which a drained task stops for this replacement.</summary>
    private DateTimeOffset Deadline(ServiceTask next)
    {
        if (next.IsServing)
            return Now;
        var until = next.Replaces?.Until ?? next.CreatedAt + StartTimeout;
        return next.Status is { State: TaskState.Pending, Err: not null } && next.CreatedAt + PlacementTimeout < until
            ? next.CreatedAt + PlacementTimeout
            : until;
    }
}
