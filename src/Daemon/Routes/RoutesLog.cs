using Microsoft.Extensions.Logging;

namespace Orchestrator.Daemon.Routes;

internal static partial class RoutesLog
{
    [LoggerMessage(1, LogLevel.Information, "The proxy runs as process {Pid}")]
    public static partial void ProxyStarted(this ILogger log, int pid);

    [LoggerMessage(2, LogLevel.Warning, "The proxy (process {Pid}) has ended, and is started again")]
    public static partial void ProxyEnded(this ILogger log, int pid);

    [LoggerMessage(3, LogLevel.Information, "The proxy is stopped: this node has no routes")]
    public static partial void ProxyStopped(this ILogger log);
}
