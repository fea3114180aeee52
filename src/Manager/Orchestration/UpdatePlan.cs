using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Orchestration;

/// <summary>
/// Plans the next step of one service's rolling update: begins it, chooses the slots whose tasks are replaced next, and ends it.
/// Everything that it needs to know is in the state, so a new leader can go on with it.
/// </summary>
internal static class UpdatePlan
{
    /// <param name="maxSlots">The most slots to replace now. Their replacement has the update planned again.</param>
    internal static IReadOnlyList<Command> Plan(ServiceContext context, UpdateProgress progress, int maxSlots)
    {
        if (context.Service.UpdateStatus is not { IsInProgress: true } status)
            return progress.Outdated == 0 ? [] : [Write(context, Begin(context))];
        if (status is { StartedAt: null } or { IsResumed: true, ResumedAt: null })
            return [Write(context, status with { StartedAt = context.UpdateBegan, ResumedAt = context.ResumedAt })];
        if (context.IsPaused)
            return [Write(context, Paused(context, OnRequest(context)))];
        if (ReactToFailures(context, progress) is { } reaction)
            return [.. SlotDecision.ToCommands(CanaryPlan.Revert(context), context.Now), reaction];
        if (progress is { Outdated: 0, Busy: 0 } && FirstTaskWithoutNode(context, progress) is null
            && (progress is { Monitored: 0, OnProbation: 0 } || context.Rollout.OnFailure == FailureAction.Continue))
            return [Complete(context)];
        if (CanaryPlan.Plan(context, progress) is { } next)
            return [Write(context, next)];

        var held = DependencyWait(context, progress);
        var last = held is not null ? UpdateRank.NotStarted : progress.OnProbation > 0 ? UpdateRank.NotServing : UpdateRank.OnPausedNode;
        var replaced = Choose(context, progress, last).Union(SetRepairPlan.Choose(context, progress)).Take(maxSlots)
            .Select(id => ReplacementPlan.BeginUpdate(new(context, id)));
        var reason = CanaryPlan.IsRunning(context, progress)
            ? CanaryPlan.Explain(context, progress)
            : held ?? NodeWait(context, progress) ?? QuorumPlan.Explain(context);
        return [.. ReportWaiting(context, reason), .. SlotDecision.ToCommands([.. replaced], context.Now)];
    }

    /// <summary>
    /// The update cannot go on until one of its new tasks gets a node, and it may take further slots for that: it waits for no other
    /// service, is not limited to a canary, and has not failed before.
    /// </summary>
    internal static bool IsStalled(ServiceContext context, UpdateProgress progress) =>
        progress is { StalledAt: not null, OnProbation: 0 } && DependencyWait(context, progress) is null
        && CanaryPlan.SlotsLeft(context, progress) is null;

    /// <summary>
    /// Creates new tasks that fit nowhere again, as tasks that take the place of old ones. If the update is to start first, the status says
    /// why it does not.
    /// </summary>
    internal static IReadOnlyList<Command> Evict(
        ServiceContext context, IReadOnlyList<(ServiceTask Waiting, IReadOnlyList<ServiceTask> Old)> evictions)
    {
        var replaced = evictions.DistinctBy(e => SlotId.For(e.Waiting)).Select(e => ReplacementPlan.BeginHandover(
            new(context, SlotId.For(e.Waiting)),
            new() { Evicts = [.. e.Old.Where(t => SlotId.For(t) != SlotId.For(e.Waiting)).Select(t => t.Id)] }));
        var explained = evictions.Where(e => context.Rollout.StartFirst && e.Old.Any(t => SlotId.For(t) == SlotId.For(e.Waiting))).Take(1)
            .Select(e => Write(context, context.Service.UpdateStatus! with
            {
                Message = $"{InProgress(context)}: an old task stops before the new one starts, because there is no room for both: "
                    + e.Waiting.Status.Err,
                WaitReason = null,
            }));
        return [.. SlotDecision.ToCommands([.. replaced], context.Now), .. explained];
    }

    /// <summary>An update of a spec that was rolled out before needs no canary: it is for a node that is back, or a dependency.</summary>
    private static UpdateStatus Begin(ServiceContext context) => new()
    {
        State = context.IsPaused ? UpdateState.Paused : UpdateState.Updating,
        StartedAt = context.Now,
        Message = context.IsPaused ? $"update paused {OnRequest(context)}" : "update in progress",
        IsPromoted = context.Service.UpdateStatus is not null && CanaryOptions.Effective(context.Service.Spec) is not null,
    };

    /// <summary>A slot without a node makes no canary, because its new task may not run either.</summary>
    private static IEnumerable<SlotId> Choose(ServiceContext context, UpdateProgress progress, UpdateRank last)
    {
        var canaries = CanaryPlan.SlotsLeft(context, progress);
        var free = Math.Min(context.Rollout.Parallelism - progress.Busy, canaries ?? int.MaxValue);
        foreach (var (rank, slot) in progress.Next.SkipWhile(next => canaries > 0 && next.Rank == UpdateRank.Unplaced))
        {
            if (rank > last || canaries == 0 || (rank != UpdateRank.Unplaced && free-- <= 0))
                yield break;
            yield return slot;
        }
    }

    private static string? DependencyWait(ServiceContext context, UpdateProgress progress) =>
        progress.Outdated > 0 ? DependencyConditions.HoldsUpdate(context.State, context.Service) : null;

    private static string? NodeWait(ServiceContext context, UpdateProgress progress)
    {
        if ((progress.StalledAt is { } slot ? SlotProgress.NewTask(new(context, slot)) : FirstTaskWithoutNode(context, progress))
            is not { } task)
            return null;
        var name = task.Slot > 0 ? FormattableString.Invariant($"{context.Service.Spec.Name}.{task.Slot}") : context.Service.Spec.Name;
        return $"waits for a node for {name} ({task.Status.Err})";
    }

    /// <summary>
    /// A slot that had no node before the update does not hold it up. But the version of an autoscaled service that was at zero is proved
    /// only by a task that serves.
    /// </summary>
    private static ServiceTask? FirstTaskWithoutNode(ServiceContext context, UpdateProgress progress) =>
        context is { Service.AutoscaleStatus: not null, Index.Counts.Serving: 0 } && progress.Blocked.Count > 0
            ? new Slot(context, progress.Blocked.First()).Live.First(SlotProgress.IsBlockedTask)
            : null;

    private static Command? ReactToFailures(ServiceContext context, UpdateProgress progress)
    {
        var service = context.Service;
        if (FindFailure(context, progress) is not { } reason)
            return null;
        if (service.PreviousSpec is not { } previous || context.IsRollingBack)
            return Fail(context, reason);
        bool IsMonitored(ServiceTask task) =>
            context.HasNewestVersion(task) && !(task.RunningSince + context.Rollout.Monitor <= context.Now);
        if (context.Rollout.OnFailure != FailureAction.RollBack && !SafeUpdateRules.RollsBack(context.State, service, IsMonitored))
            return Fail(context, reason);
        if (context.FindRemoved(previous.TaskTemplate) is { } removed)
            return Fail(context, $"{reason}; it is not rolled back, because the previous spec needs the removed {removed}");
        var after = context.State with { Services = context.State.Services.SetItem(service.Id, service with { Spec = previous }) };
        var conflict = RouteChecks.FindRollbackProblem(context.State, service) ?? ReplicaMount.FindRollbackProblem(context.State, after);
        return conflict is not null
            ? Fail(context, $"{reason}; it is not rolled back, because of the previous spec: {conflict}")
            : new RollBackService(service.Id, service.SpecVersion.Index, "update rolled back " + reason) { At = context.Now };
    }

    /// <summary>A canary's failures are measured against the canary's slots, and pause an update that would otherwise continue.</summary>
    private static string? FindFailure(ServiceContext context, UpdateProgress progress)
    {
        if (context is { Canary: not null, Service.UpdateStatus.CanaryFailure: { } requests })
            return $"because {requests}";
        var (rollout, isCanary) = (context.Rollout, CanaryPlan.SlotsLeft(context, progress) is not null);
        var slots = isCanary ? Math.Min(context.Canary!.Replicas, (ulong)progress.Included) : (ulong)progress.Included;
        return (rollout.OnFailure == FailureAction.Continue && !isCanary) || progress.Failed.Count == 0
            || (double)progress.Failed.Count / slots <= rollout.MaxFailureRatio
            ? null
            : Blame(SlotProgress.FailedTask(new(context, progress.Failed.First()))!);
    }

    private static string Blame(ServiceTask task) => ListenerRule.IsOverdue(task)
        ? $"due to task {task.Id}: {task.Status.Err}"
        : $"due to failure or early termination of task {task.Id}";

    /// <summary>
    /// Writes into the update's status that it waits, and when it goes on. Any other message, such as the cause of a rollback, stays.
    /// </summary>
    private static IEnumerable<Command> ReportWaiting(ServiceContext context, string? held)
    {
        var status = context.Service.UpdateStatus!;
        return status.WaitReason == held ? [] : [Write(context, WithWait(context, status, held))];
    }

    /// <param name="reason">Null if the update goes on.</param>
    internal static UpdateStatus WithWait(ServiceContext context, UpdateStatus status, string? reason) => status with
    {
        Message = reason is null ? InProgress(context) : $"update {reason}", WaitReason = reason,
    };

    private static string InProgress(ServiceContext context) => context.IsRollingBack ? "rollback in progress" : "update in progress";

    private static string OnRequest(ServiceContext context) => $"until \"orch service resume {context.Service.Spec.Name}\"";

    private static SetUpdateStatus Fail(ServiceContext context, string reason) =>
        Write(context, Paused(context, reason) with { HasCanaryFailed = context.Canary is not null });

    private static UpdateStatus Paused(ServiceContext context, string reason) => context.Service.UpdateStatus! with
    {
        State = context.IsRollingBack ? UpdateState.RollbackPaused : UpdateState.Paused,
        Message = $"{(context.IsRollingBack ? "rollback" : "update")} paused {reason}",
        WaitReason = null,
    };

    private static SetUpdateStatus Complete(ServiceContext context) => Write(context, new()
    {
        State = context.IsRollingBack ? UpdateState.RollbackCompleted : UpdateState.Completed,
        StartedAt = context.UpdateBegan,
        CompletedAt = context.Now,
        Message = context.IsRollingBack ? "rollback completed" : "update completed",
    });

    private static SetUpdateStatus Write(ServiceContext context, UpdateStatus status) =>
        new(context.Service.Id, context.Service.SpecVersion.Index, status) { At = context.Now };
}
