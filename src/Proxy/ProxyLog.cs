using Microsoft.Extensions.Logging;

namespace Orchestrator.Proxy;

/// <summary>The events of the process. Requests are in the access log.</summary>
internal static partial class ProxyLog
{
    [LoggerMessage(1, LogLevel.Information, "Listening on port {Port}")]
    public static partial void ListeningOnPort(this ILogger log, int port);

    [LoggerMessage(2, LogLevel.Debug, "The daemon has to open port {Port}: {Reason}")]
    public static partial void PortLeftToDaemon(this ILogger log, int port, string reason);

    [LoggerMessage(3, LogLevel.Warning, "Accepting connections fails: {Reason}")]
    public static partial void AcceptFails(this ILogger log, string reason);

    [LoggerMessage(4, LogLevel.Warning, "The stored table cannot be read, so the proxy waits for the daemon's: {Reason}")]
    public static partial void TableUnreadable(this ILogger log, string reason);

    [LoggerMessage(5, LogLevel.Information, "Took the ports and the table of the running proxy")]
    public static partial void TookOver(this ILogger log);

    [LoggerMessage(6, LogLevel.Information, "Finishing the open requests, because {Reason}")]
    public static partial void Retiring(this ILogger log, string reason);

    [LoggerMessage(7, LogLevel.Information, "The former proxy has ended: {Reason}")]
    public static partial void PredecessorEnded(this ILogger log, string reason);

    [LoggerMessage(8, LogLevel.Debug, "A control connection has ended: {Reason}")]
    public static partial void ControlConnectionEnded(this ILogger log, string reason);

    [LoggerMessage(9, LogLevel.Warning, "A new proxy did not take over, so this one goes on: {Reason}")]
    public static partial void HandoverAbandoned(this ILogger log, string reason);

    [LoggerMessage(10, LogLevel.Error, "A call of the control socket has failed")]
    public static partial void ControlCallFailed(this ILogger log, Exception failure);

    [LoggerMessage(11, LogLevel.Warning, "{Count} events were left out of this log, because they came too fast")]
    public static partial void EventsDropped(this ILogger log, long count);
}
