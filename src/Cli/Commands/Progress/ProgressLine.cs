using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>The manager's verdict on one service, as the line that the user sees.</summary>
/// <param name="Reason">For a failure: the line that says why.</param>
internal sealed record ProgressLine(string Name, VerdictState State, string Text, string? Reason = null)
{
    internal const string Verifying = "verifying that they keep running";

    /// <summary>The tasks run, but that is no success: none listens on a published port yet, or their data is missing.</summary>
    public bool HasCaveat { get; init; }

    /// <summary>All tasks run, and only the end of their monitor period is awaited.</summary>
    public bool IsVerifying { get; init; }

    /// <summary>A stack's change has left the service alone. While it works, it is neither watched nor shown.</summary>
    public bool IsUntouched { get; init; }

    /// <summary>That of the verdict.</summary>
    public ClusterProblem? Problem { get; init; }

    /// <param name="tasks">The tasks of the service's current spec, of every state.</param>
    /// <param name="before">The tasks that had ended before the wait began.</param>
    internal static ProgressLine From(
        Service service, ServiceVerdict verdict, IReadOnlyList<ServiceTask> tasks, IReadOnlySet<TaskId> before, DateTimeOffset now)
    {
        var (name, update, problem) = (service.Spec.Name, service.UpdateStatus, verdict.Problem);
        var (running, finished, desired) = verdict.Progress;
        var isComplete = finished + (service.Spec.Mode.IsJob ? 0 : running) >= desired;
        var count = service.Spec.Mode.IsJob ? $"{finished}/{desired} completed, {running} running"
            : update is { State: UpdateState.Updating } && !isComplete ? $"{running}/{desired} updated" // old tasks may still serve
            : finished > 0 ? $"{running}/{desired} running, {finished} finished"
            : $"{running}/{desired} running";
        var isFailed = verdict.State == VerdictState.Failed;
        if (service.ScheduleStatus is { } runs)
        {
            var next = ScheduleText.DescribeNext(runs) ?? problem?.Argument("error")
                ?? (verdict.State == VerdictState.Running ? "runs on request" : "scheduling");
            return Line(next, $"{name}: {next}");
        }

        if (service.ServiceStatus is { PreviousRunTasks: > 0 })
            return Line($"waiting for its previous run; to cancel that run: orch service run --cancel {name}");

        var error = problem?.Argument("error") ?? "";
        var task = tasks.FirstOrDefault(t => problem?.Tasks.Contains(t.Id) == true);
        return problem?.Code switch
        {
            null when verdict.State == VerdictState.Running => Line(count),
            null when ServiceProblemPlan.HasNoTask(service, verdict.Progress) => Line($"{count}, waiting for a node"),
            null when isComplete => Line($"{count}, {Verifying}") with { IsVerifying = true },
            null => Line(Activity(service, tasks, before) is { } activity ? $"{count}, {activity}" : count),
            nameof(ProblemTypes.UpdatesPaused) or nameof(ProblemTypes.CanaryWaits) or nameof(ProblemTypes.UpdateFailed) =>
                Line(update?.Message ?? error, $"{name}: {update?.Message ?? "the update failed"}"),
            nameof(ProblemTypes.UpdateRolledBack) => Line(
                isFailed ? "update failed, rolled back" : $"rolling back, {count}: {update?.Message}",
                $"{name}: the update failed and was rolled back"),

            nameof(ProblemTypes.ServiceWithoutNode) or nameof(ProblemTypes.ServiceStalled) =>
                Line($"{count}, failed: {problem.Rendered().Message}", $"{name}: {problem.Rendered().Message}"),

            // The addresses at the end name the programs that hold the ports.
            nameof(ProblemTypes.PortsBlocked) when isFailed => Line(count) with { State = VerdictState.Running, HasCaveat = true },
            nameof(ProblemTypes.PortsBlocked) => Line($"{count}, waiting for its ports"),
            nameof(ProblemTypes.TaskWrongPort) or nameof(ProblemTypes.TaskOnLocalhost) => Line(
                isFailed ? $"failed: {error}" : $"started, but {error}",
                $"{name}{(task?.Status.State == TaskState.Starting && update is { IsInProgress: true } ? ": the new task" : "")} {error}"),
            _ => Line(
                task?.Status is { State: TaskState.Pending, Err: not null }
                    ? $"{count}, {error}"
                    : $"{running}/{desired} running, failed: {WithoutSubject(error)}{Outlook(service, problem, now)}",
                $"{name}.{problem.Argument("slot")}: {error}{Outlook(service, problem, now)}"),
        };

        ProgressLine Line(string text, string? reason = null) =>
            new(name, verdict.State, text, isFailed ? reason : null) { Problem = problem };
    }

    internal static bool Ended(ServiceTask task) => task.Status.State is TaskState.Failed or TaskState.Rejected or TaskState.Complete;

    /// <summary>The cluster's next step after a failure.</summary>
    private static string Outlook(Service service, ClusterProblem problem, DateTimeOffset now) => problem.Code switch
    {
        nameof(ProblemTypes.TaskNotReady) => $" (for {Lower(now - problem.Since ?? default)}; it keeps running but gets no traffic)",
        nameof(ProblemTypes.TaskVolumeFailing) => " (orch keeps retrying)",
        _ when problem.Argument("givenUp") is not null => "",
        _ => problem.Argument("times") switch
        {
            "1" when service.Spec.TaskTemplate.RestartPolicy is { Condition: not RestartCondition.None, Delay: { } delay } =>
                $" (orch retries after {Lower(delay)})",
            null or "0" or "1" => "",
            var times => $" ({times} times; orch keeps retrying)",
        },
    };

    /// <summary>The reason for the update's wait; else the state of the first slot that does not run.</summary>
    private static string? Activity(Service service, IReadOnlyList<ServiceTask> tasks, IReadOnlySet<TaskId> before)
    {
        if (service.UpdateStatus is { State: UpdateState.Updating, WaitReason: { } reason })
            return reason;
        var isJob = service.Spec.Mode.IsJob;
        var task = tasks.Where(t => t.JobIteration == service.JobStatus?.JobIteration).GroupBy(TaskSlotKey.From, StringComparer.Ordinal)
            .Select(slot => slot.FirstOrDefault(t => t.DesiredState <= (isJob ? TaskState.Complete : TaskState.Running)
                    && t.Status is { State: < TaskState.Running } or { State: TaskState.Running, NotReady: true })
                ?? slot.Where(t => !before.Contains(t.Id) && Ended(t) && !(isJob && t.Status.State == TaskState.Complete))
                    .MaxBy(t => t.Status.Timestamp))
            .FirstOrDefault(found => found is not null);
        return task?.Status switch
        {
            null => null,
            { NotReady: true, Err: { } error } => error,
            { Err: { Length: > 0 } error } => $"{task.Status.State.ToWireName()}: {WithoutSubject(error)}",
            { State: TaskState.Ready } when task.DesiredState == TaskState.Ready && task.NotBefore is null && IsReplacing(service) =>
                "waiting for the old task to stop within its stop_grace_period",
            { State: TaskState.Starting } when Completion.HasCheck(task.Spec) => "starting: waiting for its health check",
            _ => task.Status.State.ToWireName(),
        };
    }

    private static bool IsReplacing(Service service) => service.UpdateStatus is { IsInProgress: true };

    private static string Lower(TimeSpan span) => HumanDuration.Format(span).ToLowerInvariant();

    /// <summary>Swarm's errors begin with <c>task: </c>, which reads badly after another label.</summary>
    private static string WithoutSubject(string error) => error.StartsWith("task: ", StringComparison.Ordinal) ? error[6..] : error;
}
