using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;
using Orchestrator.Shared.Model.Formats;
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
internal sealed record ServiceProgress(string Name, ConvergenceState Outcome, string Text, string? Reason, bool Blocked)
{
    /// <summary>The tasks run, but that is no success: none listens on a published port yet, or their data is missing.</summary>
    public bool HasCaveat { get; init; }
}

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
    internal const string Verifying = "verifying that they keep running";

    /// <summary>This many failures of one slot since the wait began are a crash loop.</summary>
    private const int CrashLoop = 3;

    /// <summary>This many rejections by one node count as a failure, because the scheduler has found no better node.</summary>
    private const int MaxRejectionsByNode = 2;

    /// <summary>This many rejections by different nodes count as a failure, because the others would have the same reason.</summary>
    private const int MaxRejections = 5;

    /// <summary>A service whose tasks end well and are restarted after more than Swarm's default delay runs periodically.</summary>
    private static readonly TimeSpan PeriodicDelay = TimeSpan.FromSeconds(5);

    /// <summary>The wait ends at a failure if the next attempt is later than this.</summary>
    private static readonly TimeSpan MaxRestartDelay = TimeSpan.FromMinutes(2);

    /// <param name="tasks">The tasks of the service's current spec, of every state.</param>
    internal static ServiceProgress Evaluate(Service service, IReadOnlyList<ServiceTask> tasks, WaitState wait)
    {
        var (before, blockedFor, grace) = wait;
        var name = service.Spec.Name;
        if (service.ScheduleStatus is { } runs)
            return ForRuns(service, runs);
        var update = service.UpdateStatus;
        // Only an operator ends these two, so the wait is over.
        if ((service.UpdatesPaused && update is { IsPaused: true }) || CanaryOptions.AwaitsPromotion(service))
            return new(name, ConvergenceState.Running, update?.Message ?? "", null, false);
        if (update is { IsPaused: true, State: { } paused })
            return new(name, ConvergenceState.Failed, update.Message ?? paused.ToWireName(),
                $"{name}: {update.Message ?? "the update failed"}", false);
        if (update is { State: UpdateState.RollbackCompleted } && !wait.IsRollback)
            return new(name, ConvergenceState.Failed, "update failed, rolled back",
                $"{name}: the update failed and was rolled back", false);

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
            if (live.Any(t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running or TaskState.Complete }
                && !t.Status.NotReady))
                running++;
            else if (live.Count == 0 && slot.Any(t => t.Status.State == TaskState.Complete)
                && (job || policy.Condition != RestartCondition.Any))
                finished++;
            else if (IsBetweenRuns(service, slot, policy))
                finished++;
            else if (update is not { IsInProgress: true } && Failure(slot, live, before, policy) is { } failure)
                return new(name, ConvergenceState.Failed, $"{running}/{desired} running, failed: {WithoutSubject(failure)}",
                    $"{name}.{slot.Key}: {failure}", false);
            blocked ??= live.Find(t => t.Status.State == TaskState.Pending && !string.IsNullOrEmpty(t.Status.Err));
            waiting ??= live.Where(t => t.Status.State != TaskState.Running || t.Status.NotReady).Select(State).FirstOrDefault()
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
            return new(name, ConvergenceState.Waiting, $"{count}, {Verifying}", null, false);
        if ((job ? finished : running + finished) >= desired)
            return new(name, ConvergenceState.Running, count, null, false);

        // A job's tasks make room for each other when they complete.
        if (job && tasks.Any(t => t.Status.State is >= TaskState.Assigned and <= TaskState.Running))
            blocked = null;
        var held = UpdateWaitMessage.Parse(update?.Message);
        if (update is { State: UpdateState.Updating } && held is not null)
            waiting = held;
        if (blocked is not null && blockedFor > grace && (update is not { IsInProgress: true } || held is not null))
            return new(name, ConvergenceState.Failed, $"{count}, {blocked.Status.Err}",
                $"{name}.{TaskSlotKey.From(blocked)}: {blocked.Status.Err}", true);
        return new(name, ConvergenceState.Waiting, waiting is null ? count : $"{count}, {waiting}", null, blocked is not null);
    }

    /// <summary>A change does not start a run of such a job, so the wait ends when the leader has taken up its schedule.</summary>
    private static ServiceProgress ForRuns(Service job, ScheduleStatus runs) => ScheduleText.DescribeNext(runs) switch
    {
        { } text when runs.Problem is not null => new(job.Spec.Name, ConvergenceState.Failed, text, $"{job.Spec.Name}: {text}", false),
        { } text => new(job.Spec.Name, ConvergenceState.Running, text, null, false),
        null when ScheduleOptions.Effective(job.Spec) is null =>
            new(job.Spec.Name, ConvergenceState.Running, "runs on request", null, false),
        null => new(job.Spec.Name, ConvergenceState.Waiting, "scheduling", null, false),
    };

    internal static ulong DesiredCount(Service service, IReadOnlyList<ServiceTask> tasks) => service.Spec.Mode.IsGlobal
        ? service.ServiceStatus?.DesiredTasks ?? (ulong)tasks.Where(t => t.DesiredState <= TaskState.Running).Select(t => t.NodeId)
            .Distinct().Count()
        : service.Spec.Mode.ReplicatedJob?.TotalCompletions ?? ReplicaCount.For(service) - UnplacedExtras(service, tasks);

    /// <summary>The replicas that autoscaling has added and no node can take. They are its problem, and not that of a deploy.</summary>
    private static ulong UnplacedExtras(Service service, IReadOnlyList<ServiceTask> tasks)
    {
        if (service.AutoscaleStatus is not { } status || AutoscaleOptions.Effective(service.Spec) is not { } config)
            return 0;
        var unplaced = tasks.Count(t => t is { DesiredState: <= TaskState.Running, Status: { State: TaskState.Pending, Err.Length: > 0 } });
        return Math.Min((ulong)unplaced, status.Replicas - Math.Min(status.Replicas, config.Clamp(1)));
    }

    private static bool IsBetweenRuns(Service service, IEnumerable<ServiceTask> slot, RestartPolicy policy) =>
        policy.Delay > PeriodicDelay && !service.Spec.Mode.IsJob && service.Endpoint.Ports.Count == 0
        && slot.Where(Ended).MaxBy(t => t.Version.Index) is { Status.State: TaskState.Complete };

    internal static bool Ended(ServiceTask task) => task.Status.State is TaskState.Failed or TaskState.Rejected or TaskState.Complete;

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
        if (noMore)
            return TaskFaults.FailureReason(ended[0]);
        var rejected = ended.FindAll(t => t.Status.State == TaskState.Rejected);
        if (ended.Count - rejected.Count >= CrashLoop || rejected.Count >= MaxRejections
            || rejected.CountBy(t => t.NodeId).Any(node => node.Value >= MaxRejectionsByNode))
            return $"{TaskFaults.FailureReason(ended[0])} ({ended.Count} times; orch keeps trying)";
        return policy.Delay is { } delay && delay > MaxRestartDelay && live.TrueForAll(t => t.DesiredState < TaskState.Running)
            ? $"{TaskFaults.FailureReason(ended[0])} (orch tries again after {HumanDuration.Format(delay).ToLowerInvariant()})"
            : null;
    }

    private static string State(ServiceTask task) => task.Status.Err is { Length: > 0 } error
        ? task.Status.NotReady ? error : $"{task.Status.State.ToString().ToLowerInvariant()}: {WithoutSubject(error)}"
        : task.Status.State.ToString().ToLowerInvariant();

    /// <summary>Swarm's errors begin with <c>task: </c>, which reads badly after another label.</summary>
    private static string WithoutSubject(string error) => error.StartsWith("task: ", StringComparison.Ordinal) ? error[6..] : error;
}
