using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Engine.Containers;

internal static partial class ContainerLog
{
    [LoggerMessage(1, LogLevel.Debug, "Container {Name} ({Id}) runs as pid {Pid}")]
    public static partial void ContainerStarted(this ILogger log, string name, string id, int pid);

    [LoggerMessage(2, LogLevel.Debug, "Container {Name} ({Id}) ended with {ExitCode}")]
    public static partial void ContainerEnded(this ILogger log, string name, string id, int exitCode);

    [LoggerMessage(3, LogLevel.Warning, "Container {Id}: {Warning}")]
    public static partial void ContainerWarning(this ILogger log, string id, string warning);

    [LoggerMessage(4, LogLevel.Error, "Container {Id}: {Work} failed")]
    private static partial void LogContainerWorkFailed(ILogger log, Exception failure, string id, string work);

    public static void ContainerWorkFailed(this ILogger log, Exception failure, string id, string work)
    {
        LogContainerWorkFailed(log, failure, id, work);
        log.Failures()?.Fail(work, $"container {id}: {work} keeps failing: {failure.Message}");
    }

    [LoggerMessage(5, LogLevel.Warning, "Container {Id} ended unseen; its exit code is unknown and counts as a failure")]
    public static partial void ExitUnknown(this ILogger log, string id);

    [LoggerMessage(6, LogLevel.Information, "Took over {Running} running and {Stopped} stopped containers; removed {Leftovers} leftovers")]
    public static partial void Recovered(this ILogger log, int running, int stopped, int leftovers);

    [LoggerMessage(7, LogLevel.Warning, "Container {Id} did not stop in {Grace} and is killed")]
    public static partial void GracePeriodExpired(this ILogger log, string id, TimeSpan grace);

    [LoggerMessage(8, LogLevel.Warning, "Leftover container {Id} could not be removed")]
    public static partial void LeftoverStays(this ILogger log, Exception failure, string id);

    [LoggerMessage(9, LogLevel.Warning, "Container {Name} ({Id}) is unhealthy after {Failures} failed checks: {Output}")]
    public static partial void ContainerUnhealthy(this ILogger log, string name, string id, int failures, string output);

    [LoggerMessage(10, LogLevel.Error, "The state of container {Id} could not be written to disk and will be written later: {Reason}")]
    private static partial void LogNotRecorded(ILogger log, string id, string reason);

    public static void NotRecorded(this ILogger log, string id, string reason)
    {
        LogNotRecorded(log, id, reason);
        log.Failures()?.Fail("records of containers", $"the state of container {id} cannot be written to disk: {reason}");
    }

    [LoggerMessage(
        11, LogLevel.Warning, "Container {Name} runs on without network {Network}, which belongs to the cluster that this host leaves")]
    public static partial void LeftWithCluster(this ILogger log, string name, string network);

    [LoggerMessage(12, LogLevel.Warning, "The log of container {Id} cannot be sent to {Address} now and will be sent later: {Reason}")]
    public static partial void LogWaits(this ILogger log, string id, string address, string reason);

    [LoggerMessage(13, LogLevel.Information, "The log of container {Id} is sent to {Address} again")]
    public static partial void LogResumed(this ILogger log, string id, string address);

    [LoggerMessage(
        14, LogLevel.Warning, "{Address} misses lines of the log of container {Id}: they were rotated away before they could be sent")]
    public static partial void LogHasGap(this ILogger log, string id, string address);

    [LoggerMessage(15, LogLevel.Warning, "A log line of container {Id} was not sent to {Address}: {Reason}")]
    public static partial void LineIsLost(this ILogger log, string id, string address, string reason);

    [LoggerMessage(16, LogLevel.Warning, "Container {Id} was removed before the end of its log could be sent to {Address}")]
    public static partial void LogEndIsLost(this ILogger log, string id, string address);

    [LoggerMessage(17, LogLevel.Warning, "The log of task {Task} could not be kept: {Reason}")]
    public static partial void LogNotArchived(this ILogger log, Shared.Model.TaskId task, string reason);

    [LoggerMessage(18, LogLevel.Warning, "A gap in the logs of service {Service} could not be recorded: {Reason}")]
    public static partial void LogGapNotStored(this ILogger log, Shared.Model.ServiceId service, string reason);

    [LoggerMessage(19, LogLevel.Warning, "Could not recover everything that the previous daemon left: {Failure}")]
    public static partial void SocketNotRemounted(this ILogger log, string failure);

    [LoggerMessage(20, LogLevel.Warning, "The list of the files in {Image} is not available: {Reason}")]
    public static partial void FormerFilesUnknown(this ILogger log, string image, string reason);
}
