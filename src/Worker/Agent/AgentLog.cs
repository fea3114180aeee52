using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Agent;

internal static partial class AgentLog
{
    [LoggerMessage(1, LogLevel.Information, "Opened session {Session} with the manager")]
    public static partial void SessionOpen(this ILogger log, string session);

    [LoggerMessage(
        2, LogLevel.Warning, "Lost the session with the manager: {Reason}; reconnecting in {Delay}. Running tasks are not affected")]
    public static partial void SessionBroke(this ILogger log, string reason, TimeSpan delay);

    [LoggerMessage(80, LogLevel.Error, "The leader refuses this host, which stops its tasks: {Reason}")]
    public static partial void RefusedAsClone(this ILogger log, string reason);

    [LoggerMessage(81, LogLevel.Warning, "This node has gone back in time: the cluster knows a later state of its disk")]
    public static partial void WentBack(this ILogger log);

    [LoggerMessage(3, LogLevel.Debug, "Task {Task} ({Name}) is {State}")]
    public static partial void TaskStateChanged(this ILogger log, TaskId task, string name, TaskState state);

    [LoggerMessage(4, LogLevel.Warning, "Task {Task} ({Name}) is {State}: {Reason}")]
    public static partial void TaskEnded(this ILogger log, TaskId task, string name, TaskState state, string reason);

    [LoggerMessage(82, LogLevel.Warning, "Killed container {Name}: its task {Task} has ended, and another task may have its data")]
    public static partial void SurplusKilled(this ILogger log, string name, TaskId task);

    [LoggerMessage(5, LogLevel.Warning, "Could not report {Count} task states to the manager: {Reason}; trying again in {Delay}")]
    public static partial void ReportFailed(this ILogger log, int count, string reason, TimeSpan delay);

    [LoggerMessage(6, LogLevel.Warning, "The manager rejected the report that task {Task} is {State}; it will be sent again: {Reason}")]
    public static partial void ReportRefused(this ILogger log, TaskId task, TaskState state, string reason);

    [LoggerMessage(8, LogLevel.Information, "Took over {Count} tasks from the previous daemon")]
    public static partial void TasksTakenOver(this ILogger log, int count);

    [LoggerMessage(10, LogLevel.Warning, "Could not create network {Network}: {Reason}")]
    public static partial void NetworkFailed(this ILogger log, string network, string reason);

    [LoggerMessage(11, LogLevel.Information, "Downloading image {Image} for task {Task}")]
    public static partial void Pulling(this ILogger log, TaskId task, string image);

    [LoggerMessage(30, LogLevel.Warning, "Task {Task} runs this host's copy of {Image}, because the newer one cannot be pulled: {Reason}")]
    public static partial void TagNotRefreshed(this ILogger log, TaskId task, string image, string reason);

    [LoggerMessage(12, LogLevel.Warning, "A pre_stop hook of task {Task} ({Name}) failed; the task is stopped anyway: {Reason}")]
    public static partial void HookFailed(this ILogger log, TaskId task, string name, string reason);

    [LoggerMessage(13, LogLevel.Warning,
        "Container {Container} uses an address that the managers have not assigned to it; restart the container: {Reason}")]
    public static partial void AddressLost(this ILogger log, string container, string reason);

    [LoggerMessage(
        14, LogLevel.Warning, "Could not report {Count} containers on the cluster's networks to the managers; trying again: {Reason}")]
    public static partial void AttachmentsNotReported(this ILogger log, int count, string reason);

    [LoggerMessage(
        15, LogLevel.Warning, "Task {Task} ({Name}) gets traffic although no program in it listens on port {Ports} after {Limit}")]
    public static partial void NotListening(this ILogger log, TaskId task, string name, string ports, TimeSpan limit);

    [LoggerMessage(16, LogLevel.Error, "Ignoring the invalid address '{Address}' in the managers' list of ports and names")]
    public static partial void AddressUnreadable(this ILogger log, string address);

    [LoggerMessage(
        21, LogLevel.Warning, "Could not list the host's routes, so the managers may choose subnets that the host already uses: {Reason}")]
    public static partial void RangesNotListed(this ILogger log, string reason);

    [LoggerMessage(50, LogLevel.Warning, "Stopping without {Step}: no leader responds")]
    public static partial void StopsWithoutLeader(this ILogger log, string step);

    [LoggerMessage(51, LogLevel.Warning, "Stopped waiting for {Step} after {Seconds} s")]
    public static partial void StopStepTimedOut(this ILogger log, string step, double seconds);
}
