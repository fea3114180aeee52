using Microsoft.Extensions.Logging;

namespace Orchestrator.Shim.Containers;

internal static partial class RuntimeLog
{
    [LoggerMessage(1, LogLevel.Information, "Container {Id} started as process {Pid}")]
    public static partial void Started(this ILogger log, string id, int pid);

    [LoggerMessage(2, LogLevel.Warning, "Container {Id}: {Warning}")]
    public static partial void Warned(this ILogger log, string id, string warning);

    [LoggerMessage(3, LogLevel.Information, "Container {Id} ended with {Code}")]
    public static partial void Ended(this ILogger log, string id, int code);

    [LoggerMessage(4, LogLevel.Warning, "The log of container {Id} is incomplete")]
    public static partial void LogBroken(this ILogger log, Exception error, string id);

    [LoggerMessage(7, LogLevel.Warning, "A session that was attached to container {Id} was closed: {Reason}")]
    public static partial void SessionCut(this ILogger log, string id, string reason);

    [LoggerMessage(33, LogLevel.Warning, "The first process of container {Id} may get the ended children of an exec: {Reason}")]
    public static partial void ChildrenNotCollected(this ILogger log, string id, string reason);

    [LoggerMessage(5, LogLevel.Critical, "The event loop for containers failed; the shim ends")]
    public static partial void LoopDied(this ILogger log, Exception error);

    [LoggerMessage(6, LogLevel.Warning, "Container {Id} could not be removed completely; delete it again to retry")]
    public static partial void NotRemoved(this ILogger log, Exception error, string id);

    [LoggerMessage(20, LogLevel.Warning, "The exit of container {Id} could not be saved: the next shim will not know it")]
    public static partial void ExitNotRecorded(this ILogger log, Exception error, string id);

    [LoggerMessage(21, LogLevel.Information, "Took over container {Id}, process {Pid}")]
    public static partial void TookOver(this ILogger log, string id, int pid);

    [LoggerMessage(22, LogLevel.Information, "Container {Id} ended while no shim was running")]
    public static partial void EndedUnseen(this ILogger log, string id);

    [LoggerMessage(23, LogLevel.Information, "Removed {Leftover}, left by an earlier shim")]
    public static partial void LeftoverRemoved(this ILogger log, string leftover);

    [LoggerMessage(24, LogLevel.Warning, "{Leftover}, left by an earlier shim, could not be removed: {Reason}")]
    public static partial void LeftoverRemains(this ILogger log, string leftover, string reason);

    [LoggerMessage(25, LogLevel.Information, "Replacing this shim in place by {Program}")]
    public static partial void Becoming(this ILogger log, string program);

    [LoggerMessage(26, LogLevel.Error, "This shim could not be replaced in place and keeps running: {Reason}")]
    public static partial void BecomingFailed(this ILogger log, string reason);

    [LoggerMessage(27, LogLevel.Warning, "This shim no longer returns unused memory to the host")]
    public static partial void IdleMemoryFailed(this ILogger log, Exception error);

    [LoggerMessage(31, LogLevel.Warning, "The lease of volume {Volume} has ended: its containers are frozen until it is renewed")]
    public static partial void LeaseEnded(this ILogger log, string volume);

    [LoggerMessage(32, LogLevel.Information, "The containers of volume {Volume} may run")]
    public static partial void LeaseReturned(this ILogger log, string volume);

    [LoggerMessage(30, LogLevel.Critical, "Another shim is running for {ExecRoot} and does not end; this one exits")]
    public static partial void AnotherShimRuns(this ILogger log, string execRoot);

    [LoggerMessage(29, LogLevel.Information, "Shim {Version} listens on {Path} as process {Pid}")]
    public static partial void Listening(this ILogger log, string version, string path, int pid);
}
