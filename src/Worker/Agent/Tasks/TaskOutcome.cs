using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>Builds the status of a task that has ended, with Swarm's messages where Swarm has any.</summary>
internal static class TaskOutcome
{
    /// <summary>The exit code of a shell that does not find a program.</summary>
    private const int NotFound = 127;

    internal static ServiceTaskStatus With(this ServiceTaskStatus status, string? error, ProblemType? cause) =>
        status with { Err = error, Cause = cause?.Code };

    internal static ServiceTaskStatus FromExit(TaskExit exit, DateTimeOffset now)
    {
        var code = exit.Container.ExitCode;
        var exited = $"task: non-zero exit ({code})";
        var (error, cause) = exit switch
        {
            { Unknown: { } why } => ($"task: {why}", ProblemTypes.TaskFailed),
            { KilledForNode: true } => ($"{exited}: killed because its node ran out of memory", ProblemTypes.TaskNodeOutOfMemory),
            { OutOfMemory: true } => ($"{exited}: out of memory, the limit was reached", ProblemTypes.TaskOutOfMemory),
            _ when code == NotFound => (exited, ProblemTypes.TaskProgramMissing),
            _ when code != 0 => (exited, ProblemTypes.TaskExited),
            _ => ((string?)null, (ProblemType?)null),
        };
        return new ServiceTaskStatus
        {
            Timestamp = now,
            State = error is null ? TaskState.Complete : TaskState.Failed,
            Message = error is null ? "finished" : "started",
            Err = error,
            Cause = cause?.Code,
            ContainerStatus = exit.Container,
            OomKills = exit.OomKills,
        };
    }

    /// <summary>
    /// The status for the managers of a task that is starting again, because a tool has stopped its container. For them a state never goes
    /// back, so the task keeps its state and is not ready.
    /// </summary>
    internal static ServiceTaskStatus AfterToolStop(ServiceTaskStatus status, TaskState stateAtStop, string container)
    {
        var isStopped = status.ContainerStatus is not { Pid: > 0 };
        if (status.State != TaskState.Starting || (!isStopped && stateAtStop == TaskState.Starting))
            return status;
        var reason = isStopped
            ? $"stopped through the socket: container {container}"
            : $"started again, and not ready: {status.Err ?? "it is starting"}";
        return status.With(reason, ProblemTypes.TaskStopped) with { State = stateAtStop, NotReady = true, AwaitsListener = false };
    }

    /// <summary>The message that <c>service ps</c> shows for a task whose container was found unhealthy.</summary>
    internal static string Unhealthy(TaskHealth health, TaskState during) =>
        $"unhealthy container: {health.FailureOutput ?? "its health check failed"}"
        + (during == TaskState.Starting ? " (if it starts slowly, raise start_period)" : "");

    /// <summary>
    /// The message that <c>service ps</c> shows until a container's health check succeeds for the first time; null: none.
    /// </summary>
    internal static string? NotYetHealthy(TaskHealth health)
    {
        if (health.FailureOutput is not { } output)
            return null;
        var text = output.StartsWith("the health check ", StringComparison.Ordinal) ? output : $"health check: {output}";
        return health.State == HealthState.Unhealthy ? $"{text} (it runs on, although its start_period and retries are used up)" : text;
    }

    /// <summary>The reason why a container that has started gets no traffic yet.</summary>
    internal static ProblemType CauseOfWait(TaskHealth health) => health switch
    {
        { State: HealthState.Unhealthy } => ProblemTypes.TaskNeverHealthy,
        { FailureOutput: null } => ProblemTypes.TaskNotListening,
        _ => ProblemTypes.TaskUnhealthy,
    };

    /// <summary>A task that fails before its start is rejected, not failed: it never ran on this node.</summary>
    internal static ServiceTaskStatus Failure(TaskState during, TaskFailedException failure, DateTimeOffset now) => new()
    {
        Timestamp = now,
        State = during < TaskState.Starting ? TaskState.Rejected : TaskState.Failed,
        Message = during < TaskState.Starting ? "preparing" : "starting",
        Err = failure.Message,
        Cause = (failure.Cause ?? (during < TaskState.Starting ? ProblemTypes.TaskRejected : ProblemTypes.TaskFailed)).Code,
        ContainerStatus = failure.Container,
        RangeTaken = failure.InnerException is NetworkException { RangeTaken: true },
    };
}
