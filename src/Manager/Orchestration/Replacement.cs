using Orchestrator.Manager.Preemption.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The rules of <see cref="ReplacementPlan"/> for one task and one cause. A time of null means "not in this state".</summary>
/// <remarks>
/// A task that has to leave its node, for a drain or for its constraints, always does so in the end. If no node can take the replacement,
/// the task is stopped after <see cref="PlacementTimeout"/>, or at once when no other node could ever take it. If the replacement has a
/// node but cannot take over, the task is stopped after <see cref="StartTimeout"/>. Until then <c>service ps</c> shows why it waits.
/// </remarks>
internal readonly struct Replacement(Slot slot, ServiceTask task, ReplacementCause cause)
{
    /// <summary>Long enough for a restarting node to come back, when hosts are drained one after the other.</summary>
    private static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);

    /// <summary>In this time a replacement pulls its image and becomes healthy, or it fails and is tried again.</summary>
    internal static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    /// <summary>A moved task stays until its replacement has served for the monitor period of updates, but no longer than this.</summary>
    private static readonly TimeSpan MaxMoveMonitor = TimeSpan.FromMinutes(1);

    private readonly ServiceTask? successor = slot.SuccessorOf(task);

    /// <summary>The time at which the old task must stop.</summary>
    internal DateTimeOffset? StopAt => cause switch
    {
        ReplacementCause.VolumeMoved => At(!RunsDuringCopy),
        ReplacementCause.NodeSilent when successor?.Replaces?.IsStandIn == true && !Context.IsLost(task) => null,

        // A node that has just come back may go again, or report that the old task has ended with its boot.
        ReplacementCause.StandInEnded when task.IsServing => Context.SteadyAt(Context.NodeOf(slot.ReplacedBy(task)!)!),
        ReplacementCause.NodeSilent or ReplacementCause.DiskFailed when successor is not null =>
            At(slot.MayTakeOver(successor, task) || successor.Status.State == TaskState.Complete),
        ReplacementCause.NodeSilent => RepresentsSlot ? null : Context.LostAt(task),
        ReplacementCause.DiskFailed => At(!RepresentsSlot && !task.IsServing),

        // A rejected task failed during its preparation. It stays visible as the slot's task during the delay.
        ReplacementCause.Ended when task.Status.State == TaskState.Rejected && IsRestarted => task.UpdatedAt + RestartRule.Delay(task),
        ReplacementCause.NodeDrained or ReplacementCause.Misplaced when !LeavesAtOnce =>
            (successor ?? FailedReplacement) is { } next ? Deadline(next) : null,
        ReplacementCause.MoveFailed when Context.MayStay(task) && task.Status is not { State: < TaskState.Assigned, Err: not null } =>
            task.IsServing ? null : Context.IsUpToDate(task) ? StartDeadline(task) : Now,
        ReplacementCause.Rebalanced when successor is { IsServing: true, RunningSince: { } since } =>
            Context.State.CountedFrom(since) + (Context.Rollout.Monitor < MaxMoveMonitor ? Context.Rollout.Monitor : MaxMoveMonitor),
        ReplacementCause.Rebalanced => At(Context.IsPrepared(successor!)),
        ReplacementCause.Outdated => At((Context.IsLost(task) && successor is not null) || HasUpdateThatTakesOver(slot, task)),
        _ => Now,
    };

    /// <summary>The time at which the new task is created.</summary>
    internal DateTimeOffset? CreateAt => cause switch
    {
        ReplacementCause.VolumeMoved when !TaskVolumes.IsReplaced(Context.State, task) => null,
        ReplacementCause.VolumeMoved when !RunsDuringCopy => At(!slot.Others(task).Any()),

        // A job may complete during the copy, so it gets no replacement before it stops.
        ReplacementCause.VolumeMoved when task.JobIteration is null && !TaskVolumes.Successors(Context.State, task).Any() =>
            FailedReplacement is { } failed ? StartDeadline(failed) + PlacementTimeout : RetryAt ?? Now,
        ReplacementCause.NodeSilent when NeedsOtherNode =>
            Context.ReplacedAt(task) is var due && due <= Now ? Context.OtherNodeAvailableAt(task) : due,
        ReplacementCause.DiskFailed when NeedsOtherNode => Context.OtherNodeAvailableAt(task),
        ReplacementCause.Ended when IsRestarted => StopAt,
        ReplacementCause.NodeDrained or ReplacementCause.Misplaced =>
            At(MayMove && successor is null && (LeavesAtOnce || FailedReplacement is null)),
        ReplacementCause.Evicted => At(slot.Live.Length == 1),
        ReplacementCause.Preempted => At(!slot.Others(task).Any()),
        _ => null,
    };

    /// <summary>No other node is eligible for the task, or the other nodes decide whether it gets a stand-in.</summary>
    internal bool WaitsForNodes => cause is ReplacementCause.NodeSilent or ReplacementCause.DiskFailed && NeedsOtherNode
        && (CreateAt is null || !Context.IsLost(task));

    private ServiceContext Context => slot.Context;
    private DateTimeOffset Now => Context.Now;

    private bool RunsDuringCopy => !IsNodeStopping && TaskVolumes.RunsDuringCopy(Context.State, task);

    private bool IsNodeStopping => Context.NodeOf(task) is { StopsAllTasks: true };

    /// <summary>The task does not wait for its replacement. A job's work must not be done twice at a time.</summary>
    private bool LeavesAtOnce => !MayMove || slot.Service.Spec.Mode.IsJob || !task.IsServing || IsNodeStopping
        || (successor is null && FailedReplacement is null && CannotPrepareReplacement);

    /// <summary>No replacement could be prepared beside the task. One that may run beside it can wait for a node that restarts.</summary>
    private bool CannotPrepareReplacement => IsExclusive || cause == ReplacementCause.Misplaced
        ? Context.OtherNodeAvailableAt(task) is null
        : Context.State.NodeIndex.Drained.Count == Context.State.Nodes.Count;

    /// <summary>The replacement must not run beside the task. After a change of constraints, only start-first allows that.</summary>
    private bool IsExclusive =>
        slot.IsExclusive(task) || (cause == ReplacementCause.Misplaced && slot.Service.Spec.UpdateConfig?.Order != "start-first");

    /// <summary>A task with a single attempt is never replaced: nobody knows whether a lost one has ended.</summary>
    private bool MayMove => !slot.Service.Spec.Mode.IsGlobal && RestartRule.MayMove(Context.State, task);

    /// <summary>No other live task stands for the slot: neither a newer one, nor one that this task was to replace.</summary>
    private bool RepresentsSlot => slot.IsNewest(task) && slot.ReplacedBy(task) is null;

    /// <summary>A replacement that failed for good is not followed by another one.</summary>
    private bool NeedsOtherNode => successor is null && RepresentsSlot && MayMove && !GivenUpReplacements(slot, task).Any();

    /// <summary>The replacement of this drain that failed for good. One of an earlier drain does not count.</summary>
    private ServiceTask? FailedReplacement =>
        GivenUpReplacements(slot, task).LastOrDefault() is { } failed && StartDeadline(failed) + PlacementTimeout > Now ? failed : null;

    /// <summary>The end of the restart delay, if the slot's last attempt to replace the task has failed.</summary>
    private DateTimeOffset? RetryAt =>
        slot.Tasks[^1] is var last && RestartRule.EndedByItself(last) ? last.UpdatedAt + RestartRule.Delay(last) : null;

    /// <summary>A lost task did not fail: the next task does not wait, and no attempt is counted.</summary>
    private bool HasFailed => task.Status.State is not TaskState.Orphaned && task.Status.State.IsTerminal();

    /// <summary>
    /// The ended task is followed by another one. Of several live tasks only the newest is, or the slot would keep too many. A replacement
    /// is not if the task that it was to replace can stay after all.
    /// </summary>
    private bool IsRestarted => successor is null && slot.IsNewest(task)
        && (!slot.Service.Spec.Mode.IsGlobal || Context.State.Nodes.ContainsKey(slot.Id.Node))
        && (slot.ReplacedBy(task) is not { } old || !Context.MayStay(old))
        && (HasFailed ? WantsAnother : RestartRule.MayMove(Context.State, task));

    private bool WantsAnother =>
        RestartRule.WantsAnother(slot.Service, task, slot.Tasks) && !OneShotRule.GivesUp(Context.State, slot.Service, task, slot.Tasks);

    /// <summary>The replacement with which a rebalancing begins the move of a task that has no owned volume.</summary>
    internal static NewTask CreateMoved(Slot slot, ServiceTask old, RebalanceMove move)
    {
        var until = slot.Context.Now + StartTimeout;
        var link = new TaskReplacement { TaskId = old.Id, Until = until, Target = move.To, Reason = Explain(move) };
        return slot.IsExclusive(old)
            ? slot.CreateTask(TaskState.Ready, old) with { Replaces = link, Handover = new() }
            : slot.CreateTask(TaskState.Running, old) with { Replaces = link };
    }

    internal NewTask CreateTask()
    {
        // The deadline also counts after a silent node, which may come back drained.
        var link = new TaskReplacement { TaskId = task.Id, Until = Now + StartTimeout };
        switch (cause)
        {
            case ReplacementCause.NodeSilent when slot.KeepsAddresses(task):
                // The lost task is given up for good before this one starts with its address.
                return slot.CreateTask(TaskState.Ready, task) with { Replaces = link, Handover = new() };
            case ReplacementCause.NodeSilent or ReplacementCause.DiskFailed:
                // A task that was not started yet may have waited for an older one to end.
                var desired = task.DesiredState == TaskState.Ready ? TaskState.Ready : Context.FirstDesiredState;
                var isStandIn = cause == ReplacementCause.NodeSilent && !Context.IsLost(task);
                return slot.CreateTask(desired, task) with { Replaces = isStandIn ? link with { IsStandIn = true } : link };
            case ReplacementCause.NodeDrained or ReplacementCause.Misplaced when !LeavesAtOnce:
                return IsExclusive
                    ? slot.CreateTask(TaskState.Ready, task) with { Replaces = link, Handover = new() }
                    : slot.CreateTask(Context.FirstDesiredState, task) with { Replaces = link };
            case ReplacementCause.VolumeMoved:
                link = link with { Reason = FindRebalanceReason(Context.State.Rebalance, task.Id) };
                return RunsDuringCopy
                    ? slot.CreateTask(TaskState.Ready, task) with { Replaces = link, Handover = new(), NotBefore = RetryAt }
                    : slot.CreateTask(TaskState.Ready, task) with { NotBefore = task.NotBefore > Now ? task.NotBefore : null };

            case ReplacementCause.Evicted:
                return slot.CreateTask(TaskState.Ready);
            case ReplacementCause.Preempted:
                return slot.CreateTask(TaskState.Ready, task) with
                {
                    PreemptedBy = PreemptionRules.Name(PreemptionRules.FindPreemptor(Context.State, task)!),
                    NotBefore = task.NotBefore > Now ? task.NotBefore : null,
                };
            default:
                // After a task that ran, the next one is prepared during the delay. A rejected task's delay is over by now.
                return slot.CreateTask(TaskState.Ready, task) with
                {
                    NotBefore = !HasFailed ? null : task.Status.State == TaskState.Rejected ? Now : Now + RestartRule.Delay(task),
                    Replaces = slot.ReplacedBy(task) is null ? null : task.Replaces! with { Target = null },
                    Handover = (task.Handover is not null || slot.WritesOwnedVolume(task.Spec)) && successor is null
                        && slot.Others(task).Any() ? new() : null,
                };
        }
    }

    private static string Explain(RebalanceMove move) => $"rebalanced from {move.FromName}: {move.Reason}";

    private static string? FindRebalanceReason(RebalanceRun? run, TaskId old) =>
        run?.Moves.FirstOrDefault(move => move.TaskId == old && move.State == RebalanceMoveState.Moving) is { } own ? Explain(own) : null;

    private static bool HasUpdateThatTakesOver(Slot slot, ServiceTask old) => slot.UpdatesOf(old).Any(t => slot.MayTakeOver(t, old));

    private static IEnumerable<ServiceTask> GivenUpReplacements(Slot slot, ServiceTask task) =>
        slot.Tasks.Where(t => t.Replaces?.TaskId == task.Id && slot.IsGivenUp(t));

    private DateTimeOffset StartDeadline(ServiceTask next) =>
        Context.State.CountedFrom((next.Replaces?.Until - StartTimeout) ?? next.CreatedAt) + StartTimeout;

    private DateTimeOffset? At(bool isDue) => isDue ? Now : null;

    /// <summary>The time at which a task that has to leave its node stops for this replacement.</summary>
    private DateTimeOffset Deadline(ServiceTask next)
    {
        if (slot.MayTakeOver(next, task))
            return Now;
        var (until, placedBy) = (StartDeadline(next), Context.State.CountedFrom(next.CreatedAt) + PlacementTimeout);
        return next.Status is { State: TaskState.Pending, Err: not null } && placedBy < until ? placedBy : until;
    }
}
