using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Orchestration;

/// <summary>The order in which an update takes outdated slots: those that lose least come first.</summary>
internal enum UpdateRank
{
    /// <summary>No task of the slot has a node, so nothing is lost when all such slots get their new tasks at once.</summary>
    Unplaced,

    /// <summary>The slot's new task failed before the update was resumed.</summary>
    Retry,
    NotStarted,
    NotServing,

    /// <summary>The slot's task serves, but follows one that failed.</summary>
    Restarted,
    Serving,

    /// <summary>The slot's task serves on a paused node. Its new task may find no other one, and the update would wait there.</summary>
    OnPausedNode,
}

/// <summary>The stage of a slot whose new task the update has created.</summary>
internal enum UpdateStage
{
    None,

    /// <summary>The new task does not run yet, or not for long enough. The slot counts against the parallelism.</summary>
    Moving,

    /// <summary>The new task has a node, and the slot had none before.</summary>
    Gained,

    /// <summary>The new task finds no node. The old task serves on.</summary>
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

    /// <summary>The most nodes that may reject a slot's new task before that counts as a failure of the update.</summary>
    private const int MaxRejectingNodes = 3;

    /// <summary>The first tasks of a new service may fail while the services beside it start, so it gets this many further ones.</summary>
    private const int FirstStartRetries = 2;

    /// <summary>Such a retry is not waited for if its delay is longer than this.</summary>
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(2);

    internal bool IsOutdated { get; private init; }

    /// <summary>An update is in progress and includes the slot. All members below are set only then.</summary>
    internal bool IsIncluded { get; private init; }

    /// <summary>Null: the slot is up to date, or has its new task.</summary>
    internal UpdateRank? Rank { get; private init; }

    internal UpdateStage Stage { get; private init; }

    /// <summary>A new task does not listen, or ended by itself so early that this counts as a failure of the update.</summary>
    internal bool HasFailed { get; private init; }

    /// <summary>The new task runs, but could still fail the update.</summary>
    internal bool IsMonitored { get; private init; }

    /// <summary>
    /// The slot failed before the update was resumed, and has not run for the monitor period since. Until it has, the update takes no slot
    /// that serves.
    /// </summary>
    internal bool IsOnProbation { get; private init; }

    /// <summary>A rejection, or a node's lack of memory, is not counted because the cluster has other nodes.</summary>
    internal bool DependsOnNodes { get; private init; }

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
            Later(context, slot.Live.Where(t => IsOfThisUpdate(context, t)).Max(t => RunsSince(context, t)) + context.Rollout.Monitor);
        var isOnProbation = !hasFailed && slot.Tasks.Any(t => t.CreatedAt < context.ResumedAt && EndedEarly(slot, t))
            && (monitorEnds is not null || !slot.Tasks.Any(t => IsOfThisUpdate(context, t) && (t.IsServing || HasSucceeded(slot, t))));
        var isRetried = isOnProbation && !slot.Live.Any(context.IsUpToDate);
        var progress = new SlotProgress
        {
            IsOutdated = isOutdated || isRetried,
            IsIncluded = true,
            Rank = isRetried ? UpdateRank.Retry : isOutdated && !slot.Live.Any(context.IsUpToDate) ? FindRank(slot) : null,
            Stage = stage,
            HasFailed = hasFailed,
            IsMonitored = monitorEnds is not null,
            IsOnProbation = isOnProbation,
            DependsOnNodes = slot.Tasks.Any(t => MayBeNodesFault(t) && IsOfThisUpdate(context, t)),
            IsBlocked = slot.Live.Any(IsBlockedTask),
        };
        var nextLoss = slot.Tasks.Min(t => Later(context, context.LostAt(t)));
        return (progress, Decision.Earlier(Decision.Earlier(stageEnds, monitorEnds), nextLoss));
    }

    /// <summary>The update is the one that watches a new service which scales to zero.</summary>
    internal static bool WatchesFirstStart(Service service) =>
        service is { PreviousSpec: null, AutoscaleStatus: not null, UpdateStatus.State: UpdateState.Updating };

    internal static bool IsBlockedTask(ServiceTask task) =>
        task is { IsLive: true, Status: { State: TaskState.Pending, Err: not null }, Replaces: null };

    internal static ServiceTask? FailedTask(Slot slot) => slot.Tasks
        .Where(t => EndedEarly(slot, t) || (ListenerRule.IsOverdue(t) && IsOfThisUpdate(slot.Context, t)))
        .Where(t => !(t.CreatedAt < slot.Context.ResumedAt) && !TriesOtherNode(slot, t))
        .Where((task, earlier) => !IsRetriedFirstStart(slot, task, earlier)).FirstOrDefault();

    /// <summary>The update does not wait for what runs on a lost node.</summary>
    internal static ServiceTask? NewTask(Slot slot) =>
        slot.Live.FirstOrDefault(t => IsOfThisUpdate(slot.Context, t) && !slot.Context.IsLost(t));

    /// <summary>A canary is watched for as long as it is one.</summary>
    private static bool EndedEarly(Slot slot, ServiceTask task) =>
        RestartRule.EndedByItself(task) && IsOfThisUpdate(slot.Context, task) && !HasSucceeded(slot, task)
        && (slot.Context.Canary is not null || task.RunTime <= slot.Context.Rollout.Monitor);

    private static bool HasSucceeded(Slot slot, ServiceTask task) => Completion.IsDone(task) || ContinuesLoop(slot, task);

    /// <summary>A release that exits at once is broken if the version before it kept running.</summary>
    private static bool ContinuesLoop(Slot slot, ServiceTask task)
    {
        if (!Completion.IsLoopRun(slot.Service, task))
            return false;
        var former = slot.Tasks.RemoveAll(slot.Context.IsUpToDate);
        return former.Any(RestartRule.EndedByItself) && former.All(t => !t.IsLive && t.RunTime <= slot.Context.Rollout.Monitor);
    }

    /// <summary>
    /// The fault may be the node's, such as a full disk, so the slot's next task decides. If the node had failed before, the scheduler had
    /// no better one.
    /// </summary>
    private static bool TriesOtherNode(Slot slot, ServiceTask task) => MayBeNodesFault(task)
        && !slot.Service.Spec.Mode.IsGlobal && slot.Context.State.Nodes.Count > 1
        && (task.Penalties ?? []) is { Count: < MaxRejectingNodes - 1 } earlier && earlier.All(p => p.NodeId != task.NodeId)
        && (task.Id != slot.Tasks[^1].Id || (task.IsLive && RestartRule.WantsAnother(slot.Service, task, slot.Tasks)));

    private static bool MayBeNodesFault(ServiceTask task) =>
        task.Status.State == TaskState.Rejected || RestartRule.LackedNodeMemory(task);

    /// <summary>Failures are counted in the slot's history, so a short history allows fewer retries.</summary>
    /// <param name="earlier">The number of the slot's failures before this one.</param>
    private static bool IsRetriedFirstStart(Slot slot, ServiceTask task, int earlier) =>
        WatchesFirstStart(slot.Service)
        && earlier < FirstStartRetries && task.Status.State is TaskState.Failed or TaskState.Complete && !slot.IsGivenUp(task)
        && RestartRule.Delay(task) <= MaxRetryDelay
        && slot.Context.State.Swarm?.Spec.Orchestration.TaskHistoryRetentionLimit is null or < 0 or > FirstStartRetries + 1;

    private static DateTimeOffset? RunsSince(ServiceContext context, ServiceTask task) =>
        task.RunningSince is { } since ? context.State.CountedFrom(since) : null;

    private static bool IsSlotOutdated(Slot slot)
    {
        var newest = slot.Tasks[^1];
        if (!slot.Context.IsUpToDate(newest))
            return slot.Live.IsEmpty || !slot.Live.All(slot.Context.IsUpToDate);

        // If the new task failed for good, another one would fail as well, so the old task stays until the spec is sent again.
        return slot.Tasks.Length > 1 && !slot.Live.All(slot.Context.IsUpToDate)
            && !(slot.IsGivenUp(newest) && newest.SpecVersion == slot.Service.SpecVersion);
    }

    /// <summary>A task of an old version that was created during the update is about to get a node, unless it has an error.</summary>
    private static UpdateRank FindRank(Slot slot) =>
        !slot.Live.IsEmpty && slot.Live.All(
            t => t.Status.State < TaskState.Assigned && (t.CreatedAt < slot.Context.UpdateBegan || t.Status.Err is not null))
            ? UpdateRank.Unplaced
        : !slot.Live.Any(t => t.Status.State is TaskState.Starting or TaskState.Running) ? UpdateRank.NotStarted
        : slot.Live.FirstOrDefault(t => t.IsServing && !slot.Context.IsLost(t)) is not { } serving ? UpdateRank.NotServing
        : slot.Context.NodeOf(serving) is { Spec.Availability: NodeAvailability.Pause } ? UpdateRank.OnPausedNode
        : serving.NotBefore is null ? UpdateRank.Serving
        : UpdateRank.Restarted;

    private static (UpdateStage Stage, DateTimeOffset? Ends) FindStage(Slot slot)
    {
        var context = slot.Context;
        if (NewTask(slot) is not { } task || slot.Tasks.Any(t => IsOfThisUpdate(context, t) && ContinuesLoop(slot, t)))
            return default;
        var served = slot.Tasks.Where(t => HasServed(context, t)).ToList();
        if (task.Status.State >= TaskState.Assigned)
        {
            if (task is not { Status: { State: TaskState.Running, NotReady: false }, DesiredState: TaskState.Running })
                return (UpdateStage.Moving, null);
            return Later(context, (RunsSince(context, task) ?? task.UpdatedAt) + context.Rollout.Delay) is { } delayEnds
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

    /// <summary>The old task runs, is being restarted, or ran until this update stopped it.</summary>
    private static bool HasServed(ServiceContext context, ServiceTask task) =>
        !context.IsUpToDate(task) && (task.RunningSince is not null || task is { IsLive: true, Status.Err: null }) && !context.IsLost(task)
        && (!task.Status.State.IsTerminal() || (task.Status.State == TaskState.Shutdown && task.UpdatedAt >= context.UpdateBegan));

    private static bool IsOfThisUpdate(ServiceContext context, ServiceTask task) =>
        context.IsUpToDate(task) && task.CreatedAt >= context.UpdateBegan;

    private static DateTimeOffset? Later(ServiceContext context, DateTimeOffset? time) => time > context.Now ? time : null;
}
