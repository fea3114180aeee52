using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The order in which an update takes outdated slots: those that lose least come first.</summary>
internal enum UpdateRank
{
    /// <summary>No task of the slot has a node, so nothing is lost when all such slots get their new tasks at once.</summary>
    Unplaced,
    NotStarted,
    NotServing,
    Serving,
}

/// <summary>The stage of a slot whose new task the update has created.</summary>
internal enum UpdateStage
{
    None,

    /// <summary>The new task does not run yet, or not for long enough. The slot counts against the parallelism.</summary>
    Moving,

    /// <summary>The new task has a node, and the slot had none before.</summary>
    Gained,

    /// <summary>The new task was started first and finds no node. The old task serves on.</summary>
    Waiting,

    /// <summary>The old task has stopped, and the new one finds no node.</summary>
    Displaced,
}

/// <summary>One slot's part in the update of its service. The default value is that of a slot that no update concerns.</summary>
internal readonly record struct SlotProgress
{
    /// <summary>
    /// The time for which a new task may be without a node before the update's status says so: the old one's resources are free a moment
    /// after its end.
    /// </summary>
    private static readonly TimeSpan PlacementGrace = TimeSpan.FromSeconds(2);

    internal bool IsOutdated { get; private init; }

    /// <summary>An update is in progress and includes the slot. All members below are set only then.</summary>
    internal bool IsIncluded { get; private init; }

    /// <summary>Null: the slot is up to date, or has its new task.</summary>
    internal UpdateRank? Rank { get; private init; }

    internal UpdateStage Stage { get; private init; }

    /// <summary>A new task ended by itself, and so early that this counts as a failure of the update.</summary>
    internal bool HasFailed { get; private init; }

    /// <summary>The new task runs, but could still fail the update.</summary>
    internal bool IsMonitored { get; private init; }

    /// <summary>The scheduler has found no node for a task of the slot.</summary>
    internal bool IsBlocked { get; private init; }

    /// <returns>The progress, and the time at which it changes without a change of the state.</returns>
    internal static (SlotProgress Progress, DateTimeOffset? WakeAt) Compute(Slot slot)
    {
        var context = slot.Context;
        if (slot.Service.UpdateStatus is { IsPaused: true } || !slot.IsUpdatable)
            return default;
        var isOutdated = IsSlotOutdated(slot);
        if (slot.Service.UpdateStatus is not { IsInProgress: true })
            return (new() { IsOutdated = isOutdated }, null);
        var hasFailed = FailedTask(slot) is not null;
        var (stage, stageEnds) = hasFailed ? default : FindStage(slot); // after a failure, the update goes on to the next slot
        var monitorEnds =
            Later(context, slot.Live.Where(t => IsOfThisUpdate(context, t)).Max(t => t.RunningSince) + context.Rollout.Monitor);
        var progress = new SlotProgress
        {
            IsOutdated = isOutdated,
            IsIncluded = true,
            Rank = isOutdated && !slot.Live.Any(context.IsUpToDate) ? FindRank(slot) : null,
            Stage = stage,
            HasFailed = hasFailed,
            IsMonitored = monitorEnds is not null,
            IsBlocked = slot.Live.Any(IsBlockedTask),
        };
        var nextLoss = slot.Tasks.Min(t => Later(context, context.LostAt(t)));
        return (progress, Decision.Earlier(Decision.Earlier(stageEnds, monitorEnds), nextLoss));
    }

    internal static bool IsBlockedTask(ServiceTask task) =>
        task is { IsLive: true, Status: { State: TaskState.Pending, Err: not null }, Replaces: null };

    internal static ServiceTask? FailedTask(Slot slot) => slot.Tasks.FirstOrDefault(
        t => RestartRule.EndedByItself(t) && !RestartRule.IsDone(t) && IsOfThisUpdate(slot.Context, t)
            && !(t.Status.Timestamp > t.RunningSince + slot.Context.Rollout.Monitor));

    /// <summary>The update does not wait for what runs on a lost node.</summary>
    internal static ServiceTask? NewTask(Slot slot) =>
        slot.Live.FirstOrDefault(t => IsOfThisUpdate(slot.Context, t) && !slot.Context.IsLost(t));

    private static bool IsSlotOutdated(Slot slot)
    {
        var newest = slot.Tasks[^1];
        if (!slot.Context.IsUpToDate(newest))
            return slot.Live.IsEmpty || !slot.Live.All(slot.Context.IsUpToDate);

        // If the new task was started first and failed for good, another one would fail as well, so the old task stays.
        return slot.Tasks.Length > 1 && !slot.Live.All(slot.Context.IsUpToDate) && !slot.IsGivenUp(newest);
    }

    private static UpdateRank FindRank(Slot slot) =>
        !slot.Live.IsEmpty && slot.Live.All(t => t.Status.State < TaskState.Assigned) ? UpdateRank.Unplaced
        : !slot.Live.Any(t => t.Status.State is TaskState.Starting or TaskState.Running) ? UpdateRank.NotStarted
        : slot.Live.Any(t => t.IsServing && !slot.Context.IsLost(t)) ? UpdateRank.Serving
        : UpdateRank.NotServing;

    private static (UpdateStage Stage, DateTimeOffset? Ends) FindStage(Slot slot)
    {
        var context = slot.Context;
        if (NewTask(slot) is not { } task)
            return default;
        var served = slot.Tasks.Where(t => HasServed(context, t)).ToList();
        if (task.Status.State >= TaskState.Assigned)
        {
            if (task is not { Status.State: TaskState.Running, DesiredState: TaskState.Running })
                return (UpdateStage.Moving, null);
            return Later(context, (task.RunningSince ?? task.UpdatedAt) + context.Rollout.Delay) is { } delayEnds
                ? (UpdateStage.Moving, delayEnds)
                : (served.Count == 0 ? UpdateStage.Gained : UpdateStage.None, null);
        }

        // Without an error, the task still waits for the scheduler's verdict.
        if (task.Status.Err is null || served.Exists(t => !t.IsLive && t.OccupiesNode))
            return (UpdateStage.Moving, null);
        if (served.Count == 0)
            return default;
        return Later(context, served.Select(t => t.UpdatedAt).Append(task.CreatedAt).Max() + PlacementGrace) is { } graceEnds
            ? (UpdateStage.Moving, graceEnds)
            : (served.Exists(t => t.IsLive) ? UpdateStage.Waiting : UpdateStage.Displaced, null);
    }

    /// <summary>The old task runs, or ran until this update stopped it.</summary>
    private static bool HasServed(ServiceContext context, ServiceTask task) =>
        !context.IsUpToDate(task) && task.RunningSince is not null && !context.IsLost(task)
        && (!task.Status.State.IsTerminal() || (task.Status.State == TaskState.Shutdown && task.UpdatedAt >= context.UpdateBegan));

    private static bool IsOfThisUpdate(ServiceContext context, ServiceTask task) =>
        context.IsUpToDate(task) && task.CreatedAt >= context.UpdateBegan;

    private static DateTimeOffset? Later(ServiceContext context, DateTimeOffset? time) => time > context.Now ? time : null;
}
