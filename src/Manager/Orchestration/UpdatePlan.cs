using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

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
        var status = context.Service.UpdateStatus;
        if (status is not { IsInProgress: true })
        {
            return progress.Outdated == 0
                ? []
                : [Write(context, new() { State = UpdateState.Updating, StartedAt = context.Now, Message = "update in progress" })];
        }

        if (ReactToFailures(context, progress) is { } reaction)
            return [reaction];
        if (progress is { Outdated: 0, Busy: 0 } && (progress.Monitored == 0 || context.Rollout.OnFailure == FailureAction.Continue))
        {
            return context.IsRollingBack
                ? [Write(context, UpdateState.RollbackCompleted, "rollback completed", context.Now)]
                : [Write(context, UpdateState.Completed, "update completed", context.Now)];
        }

        var held = DependencyWait(context, progress);
        var last = held is null ? UpdateRank.Serving : UpdateRank.NotStarted;
        var replaced = Choose(progress, context.Rollout.Parallelism - progress.Busy, last).Take(maxSlots)
            .Select(id => ReplacementPlan.Plan(new(context, id), ReplacementRequest.Update));
        return [.. ReportWaiting(context, held ?? NodeWait(context, progress)), .. SlotDecision.ToCommands([.. replaced], context.Now)];
    }

    /// <summary>The update cannot go on until one of its new tasks gets a node, and it waits for no other service.</summary>
    internal static bool IsStalled(ServiceContext context, UpdateProgress progress) =>
        progress.StalledAt is not null && DependencyWait(context, progress) is null;

    /// <summary>Stops old tasks so that new ones fit. If an old task stops for the new one of its own slot, the status says why.</summary>
    internal static IReadOnlyList<Command> Evict(ServiceContext context, IReadOnlyList<(ServiceTask Old, ServiceTask Waiting)> evictions)
    {
        var replaced = evictions.Select(e => SlotId.For(e.Old)).Distinct()
            .Select(id => ReplacementPlan.Plan(new(context, id), ReplacementRequest.Eviction));
        var explained = evictions.Where(e => SlotId.For(e.Old) == SlotId.For(e.Waiting)).Take(1).Select(e => Write(
            context,
            context.Service.UpdateStatus! with
            {
                Message = $"{InProgress(context)}: an old task stops before the new one starts, because there is no room for both: "
                    + e.Waiting.Status.Err,
            }));
        return [.. SlotDecision.ToCommands([.. replaced], context.Now), .. explained];
    }

    private static IEnumerable<SlotId> Choose(UpdateProgress progress, int free, UpdateRank last)
    {
        foreach (var (rank, slot) in progress.Next)
        {
            if (rank > last || (rank != UpdateRank.Unplaced && free-- <= 0))
                yield break;
            yield return slot;
        }
    }

    private static string? DependencyWait(ServiceContext context, UpdateProgress progress) =>
        progress.Outdated > 0 ? DependencyConditions.HoldsUpdate(context.State, context.Service) : null;

    private static string? NodeWait(ServiceContext context, UpdateProgress progress)
    {
        if (progress.StalledAt is not { } slot)
            return null;
        var name = slot.Number > 0 ? FormattableString.Invariant($"{context.Service.Spec.Name}.{slot.Number}") : context.Service.Spec.Name;
        return $"waits for a node for {name} ({SlotProgress.NewTask(new(context, slot))!.Status.Err})";
    }

    private static Command? ReactToFailures(ServiceContext context, UpdateProgress progress)
    {
        var (service, rollout) = (context.Service, context.Rollout);
        if (rollout.OnFailure == FailureAction.Continue || progress.Failed.Count == 0
            || (double)progress.Failed.Count / progress.Included <= rollout.MaxFailureRatio)
            return null;
        var reason = $"due to failure or early termination of task {SlotProgress.FailedTask(new(context, progress.Failed.First()))!.Id}";
        if (context.IsRollingBack)
            return Write(context, UpdateState.RollbackPaused, "rollback paused " + reason);
        return rollout.OnFailure == FailureAction.RollBack && service.PreviousSpec is not null
            ? new RollBackService(service.Id, service.SpecVersion.Index, "update rolled back " + reason) { At = context.Now }
            : Write(context, UpdateState.Paused, "update paused " + reason);
    }

    /// <summary>
    /// Writes into the update's status that it waits, and when it goes on. Any other message, such as the cause of a rollback, stays.
    /// </summary>
    private static IEnumerable<Command> ReportWaiting(ServiceContext context, string? held)
    {
        var status = context.Service.UpdateStatus!;
        var message = held is not null ? UpdateWaitMessage.Format(held) : InProgress(context);
        return status.Message != message && (held is not null || UpdateWaitMessage.Parse(status.Message) is not null)
            ? [Write(context, status with { Message = message })]
            : [];
    }

    private static string InProgress(ServiceContext context) => context.IsRollingBack ? "rollback in progress" : "update in progress";

    private static SetUpdateStatus Write(ServiceContext context, UpdateState state, string message, DateTimeOffset? completed = null) =>
        Write(context, new() { State = state, StartedAt = context.UpdateBegan, CompletedAt = completed, Message = message });

    private static SetUpdateStatus Write(ServiceContext context, UpdateStatus status) =>
        new(context.Service.Id, context.Service.SpecVersion.Index, status) { At = context.Now };
}
