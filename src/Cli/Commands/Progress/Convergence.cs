using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>The state of a service that a command waits for.</summary>
public enum ConvergenceState
{
    Waiting,
    Running,
    Failed,
}

/// <summary>The progress of one service. <c>Text</c> is the line that the user sees.</summary>
/// <param name="Blocked">A task is waiting for a suitable node, which may never appear. The text has the reason.</param>
internal sealed record ServiceProgress(string Name, ConvergenceState Outcome, string Text, string? Reason, bool Blocked);

/// <summary>The state of the wait for a service.</summary>
/// <param name="Before">Tasks that had ended before the wait began. Their failures do not count.</param>
/// <param name="BlockedFor">How long a task of the service has been waiting for a suitable node.</param>
/// <param name="Grace">The maximum of that time.</param>
internal sealed record WaitState(IReadOnlySet<TaskId> Before, TimeSpan BlockedFor, TimeSpan Grace)
{
    /// <summary>The user asked for the rollback, so it is not a failure.</summary>
    public bool IsRollback { get; init; }
}

/// <summary>Decides whether a service has reached the state that its spec asks for, may still reach it, or has failed.</summary>
/// <remarks>
/// A service has failed if a task failed and its restart policy allows no other; or the same slot failed several times and never kept
/// running; or a node could not get the image and waits before it tries again; or no node was suitable for a task for longer than the grace
/// time; or an update was paused or rolled back.
/// </remarks>
internal static class Convergence
{
    /// <summary>This many failures of one slot since the wait began are a crash loop.</summary>
    private const int CrashLoop = 3;

    /// <summary>
    /// This many rejections of a task count as a failure, because further attempts would be rejected for the same reason.
    /// </summary>
    private const int MaxRejections = 2;

    /// <param name="tasks">The tasks of the service's current spec, of every state.</param>
    internal static ServiceProgress Evaluate(Service service, IReadOnlyList<ServiceTask> tasks, WaitState wait)
    {
        var (before, blockedFor, grace) = wait;
        var name = service.Spec.Name;
        var update = service.UpdateStatus;
        // Only an operator ends these two, so the wait is over.
        if ((service.UpdatesPaused && update is { IsPaused: true }) || CanaryLabels.AwaitsPromotion(service))
            return new(name, ConvergenceState.Running, update?.Message ?? "", null, false);
        if (update is { IsPaused: true, State: { } paused })
            return new(name, ConvergenceState.Failed, update.Message ?? paused.ToWireName(),
                $"{name}: {update.Message ?? "the update failed"}", false);
        if (update is { State: UpdateState.RollbackCompleted } && !wait.IsRollback)
            return new(name, ConvergenceState.Failed, "update failed, rolled back", $"{name}: the update failed and was rolled back", false);

        var desired = DesiredCount(service, tasks);
        var job = service.Spec.Mode.IsJob;
        if (service.JobStatus is { } run)
            tasks = [.. tasks.Where(t => t.JobIteration == run.JobIteration)];
        var slots = tasks.GroupBy(t => TaskSlotKey.From(t) is { Length: > 0 } slotKey ? slotKey : t.Id.Value).ToList();
        var policy = service.Spec.TaskTemplate.RestartPolicy ?? new RestartPolicy();
        ulong running = 0, finished = 0;
        string? waiting = null;
        ServiceTask? blocked = null;
        foreach (var slot in slots)
        {
            var live = slot.Where(t => !t.Status.State.IsTerminal() && t.DesiredState <= (job ? TaskState.Complete : TaskState.Running))
                .ToList();
            if (live.Any(t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running or TaskState.Complete }))
                running++;
            else if (live.Count == 0 && slot.Any(t => t.Status.State == TaskState.Complete)
                && (job || policy.Condition != RestartCondition.Any))
                finished++;
            else if (update is not { IsInProgress: true } && Failure(slot, live, before, policy) is { } failure)
                return new(name, ConvergenceState.Failed, $"{running}/{desired} running, failed: {failure}", $"{name}.{slot.Key}: {failure}", false);
            blocked ??= live.Find(t => t.Status.State == TaskState.Pending && !string.IsNullOrEmpty(t.Status.Err));
            waiting ??= live.Where(t => t.Status.State != TaskState.Running).Select(State).FirstOrDefault()
                ?? slot.Where(t => !before.Contains(t.Id) && Ended(t) && !(job && t.Status.State == TaskState.Complete))
                    .OrderByDescending(t => t.Status.Timestamp).Select(State).FirstOrDefault();
        }
        var count = job
            ? $"{finished}/{desired} completed, {running} running"
            : finished > 0 ? $"{running}/{desired} running, {finished} finished" : $"{running}/{desired} running";
        // While old tasks still serve, the new ones that run are a progress, not all that runs.
        if (update is { State: UpdateState.Updating } && !job && running + finished < desired)
            count = $"{running}/{desired} updated";
        if (update is { State: UpdateState.RollbackStarted } && !wait.IsRollback)
            return new(name, ConvergenceState.Waiting, $"rolling back, {count}: {update.Message}", null, false);
        if (!job && running + finished >= desired && update is { IsInProgress: true })
            return new(name, ConvergenceState.Waiting, $"{count}, verifying that they keep running", null, false);
        if ((job ? finished : running + finished) >= desired)
            return new(name, ConvergenceState.Running, count, null, false);
        var held = UpdateWaitMessage.Parse(update?.Message);
        if (update is { State: UpdateState.Updating } && held is not null)
            waiting = held;
        if (blocked is not null && blockedFor > grace && (update is not { IsInProgress: true } || held is not null))
            return new(name, ConvergenceState.Failed, $"{count}, no suitable node: {blocked.Status.Err}",
                $"{name}.{TaskSlotKey.From(blocked)}: {blocked.Status.Err}", true);
        return new(name, ConvergenceState.Waiting, waiting is null ? count : $"{count}, {waiting}", null, blocked is not null);
    }

    private static ulong DesiredCount(Service service, IReadOnlyList<ServiceTask> tasks) => service.Spec.Mode.IsGlobal
        ? service.ServiceStatus?.DesiredTasks ?? (ulong)tasks.Where(t => t.DesiredState <= TaskState.Running).Select(t => t.NodeId)
            .Distinct().Count()
        : service.Spec.Mode.ReplicatedJob?.TotalCompletions ?? service.Spec.Mode.Replicated?.Replicas ?? 1;

    private static bool Ended(ServiceTask task) => task.Status.State is TaskState.Failed or TaskState.Rejected or TaskState.Complete;

    private static string? Failure(IEnumerable<ServiceTask> slot, List<ServiceTask> live, IReadOnlySet<TaskId> before, RestartPolicy policy)
    {
        if (live.Find(t => t.Status is { State: TaskState.Preparing, Err.Length: > 0 }) is { } waiting)
            return waiting.Status.Err;
        var ended = slot.Where(t => Ended(t) && !before.Contains(t.Id)).OrderByDescending(t => t.Status.Timestamp).ToList();
        if (ended.Count == 0)
            return null;
        var attempts = policy.MaxAttempts ?? 0;
        var noMore = live.Count == 0
            && (policy.Condition == RestartCondition.None || (attempts > 0 && (ulong)ended.Count > attempts));
        var refused = ended.Count(t => t.Status.State == TaskState.Rejected) >= MaxRejections;
        var again = ended.Count >= CrashLoop;
        if (!noMore && !refused && !again)
            return null;
        return noMore ? FailureReason(ended[0]) : $"{FailureReason(ended[0])} ({ended.Count} times; orch keeps trying)";
    }

    /// <summary>The error of the newest task that failed since the wait began, also of an older spec; null if none failed.</summary>
    internal static string? Cause(IReadOnlyList<ServiceTask> tasks, IReadOnlySet<TaskId> before) =>
        tasks.Where(t => Ended(t) && !before.Contains(t.Id)).MaxBy(t => t.Status.Timestamp) is { } task ? FailureReason(task) : null;

    internal static string FailureReason(ServiceTask task) => task.Status.Err is { Length: > 0 } error ? error
        : task.Status.State == TaskState.Complete ? "the program ends by itself, but the service must keep running"
        : task.Status.Message ?? "the task failed";

    private static string State(ServiceTask task) => task.Status.Err is { Length: > 0 } error
        ? $"{task.Status.State.ToString().ToLowerInvariant()}: {error}"
        : task.Status.State.ToString().ToLowerInvariant();
}
