using Microsoft.Extensions.Logging;

namespace Orchestrator.Shim;

internal static partial class ShimLog
{
    [LoggerMessage(1, LogLevel.Warning, "A message to the shim could not be read, or its answer could not be sent")]
    public static partial void BadFrame(this ILogger log, Exception error);

    [LoggerMessage(2, LogLevel.Error, "The shim's operation {Service}/{Operation} failed")]
    public static partial void RequestFailed(this ILogger log, Exception error, string service, string operation);

    [LoggerMessage(3, LogLevel.Warning, "The proxy has ended while no daemon runs, and runs again as process {Pid}")]
    public static partial void ProxyRestarted(this ILogger log, int pid);

    [LoggerMessage(4, LogLevel.Error, "The proxy has ended while no daemon runs, and is not running again: {Reason}")]
    public static partial void ProxyNotRestarted(this ILogger log, string reason);
}
