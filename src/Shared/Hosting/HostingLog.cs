using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(1, LogLevel.Critical, "Loop {Name} failed; this process stops")]
    public static partial void LoopFailedHost(this ILogger log, Exception failure, string name);

    [LoggerMessage(2, LogLevel.Error, "Loop {Name} failed; it restarts in {Delay}")]
    public static partial void LoopRestarts(this ILogger log, Exception failure, string name, TimeSpan delay);

    [LoggerMessage(3, LogLevel.Warning, "Still waiting after {Waited} for this to end: {What}")]
    public static partial void ShutdownIsSlow(this ILogger log, string what, TimeSpan waited);

    [LoggerMessage(4, LogLevel.Error, "{Loop}: {Operation} failed; other work goes on")]
    public static partial void OperationFailed(this ILogger log, Exception failure, string loop, string operation);

    [LoggerMessage(
        5, LogLevel.Error, "{Loop}: {Operation} still fails, {Repetitions} more times since the last such line; other work goes on")]
    public static partial void OperationStillFails(this ILogger log, Exception failure, string loop, string operation, int repetitions);

    [LoggerMessage(
        6, LogLevel.Error, "The record of {What} cannot be read ({Reason}). It was moved to {Destination}; the daemon runs without it")]
    public static partial void CorruptRecordMoved(this ILogger log, string what, string reason, string destination);

    [LoggerMessage(7, LogLevel.Error,
        "The record of {What} cannot be read ({Reason}) nor moved away ({MoveError}). It stays at {Path}; the daemon runs without it")]
    public static partial void RecordStays(this ILogger log, string what, string reason, string path, string moveError);
}
