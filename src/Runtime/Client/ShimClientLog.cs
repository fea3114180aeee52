using Microsoft.Extensions.Logging;

namespace Orchestrator.Runtime.Client;

internal static partial class ShimClientLog
{
    [LoggerMessage(4, LogLevel.Information, "Started a shim as process {Pid}")]
    public static partial void ShimStarted(this ILogger log, int pid);

    [LoggerMessage(5, LogLevel.Information, "Connected to the shim that runs as process {Pid}, version {Version}")]
    public static partial void Connected(this ILogger log, int pid, string version);

    [LoggerMessage(7, LogLevel.Information, "The shim (process {Pid}) is of another build; upgrading it in place")]
    public static partial void Upgrading(this ILogger log, int pid);

    [LoggerMessage(8, LogLevel.Warning, "Could not upgrade the shim (process {Pid}); it keeps running its old build: {Reason}")]
    public static partial void NotUpgraded(this ILogger log, int pid, string reason);

    [LoggerMessage(29, LogLevel.Warning, "The containers' look-ups of names may fail while the shim is upgraded: {Reason}")]
    public static partial void ResolversNotKept(this ILogger log, string reason);

    [LoggerMessage(9, LogLevel.Warning, "Lost the shim during the operation '{Operation}'; repeating it with the next shim")]
    public static partial void ShimLost(this ILogger log, string operation);

    [LoggerMessage(28, LogLevel.Warning,
        "Could not keep the descriptors of container {Id} open. If the shim dies, output and the exit code may be lost: {Reason}")]
    public static partial void NotKept(this ILogger log, string id, string reason);

    [LoggerMessage(10, LogLevel.Critical, "The event loop for exec and attach sessions failed, and its open sessions with it")]
    public static partial void SessionLoopDied(this ILogger log, Exception error);

    [LoggerMessage(11, LogLevel.Error, "Could not handle an event of an exec or attach session; other sessions are not affected")]
    public static partial void SessionEventFailed(this ILogger log, Exception error);
}
