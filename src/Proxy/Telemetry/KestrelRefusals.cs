using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>
/// Kestrel's loggers. It refuses a malformed request before the proxy sees it, and only its debug events show that. They go to the access
/// log. An event names its connection by the id, so the id is the scheme and the client's address.
/// </summary>
internal sealed class KestrelRefusals(ILoggerFactory logs, AccessLog accessLog, TimeProvider time) : ILoggerFactory
{
    internal static string ToConnectionId(string scheme, string client) => $"{scheme} {client} ";

    public ILogger CreateLogger(string categoryName) =>
        categoryName is "Microsoft.AspNetCore.Server.Kestrel.BadRequests" or "Microsoft.AspNetCore.Server.Kestrel.Http2"
            ? new Logger(this, logs.CreateLogger(categoryName))
            : logs.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => logs.AddProvider(provider);

    public void Dispose()
    {
        // The factory belongs to the process.
    }

    /// <summary>The proxy has seen a request whose body fails, and logs it itself. The text after a colon is the client's.</summary>
    private void Add(string? name, IReadOnlyList<KeyValuePair<string, object?>> values, Exception? cause)
    {
        var isRefusal = name switch
        {
            "ConnectionBadRequest" => cause is BadHttpRequestException { Message: var text }
                && !Array.Exists(
                ["chunk", "request content", "request body"], part => text.Contains(part, StringComparison.OrdinalIgnoreCase)),
            "Http2StreamResetAbort" => values.Any(value => $"{value.Value}" == "PROTOCOL_ERROR"),
            _ => name is "Http2StreamError" or "Http2ConnectionError",
        };
        if (!isRefusal || cause is null || values is not [{ Value: string id }, ..] || id.Split(' ') is not [var scheme, var client, _])
            return;
        var reason = name == "ConnectionBadRequest"
            ? cause.Message.Split(':', '\'', '"')[0].TrimEnd('.', ' ') : "a rule of HTTP/2 is broken";
        accessLog.Add(AccessRecord.Refusal(time.GetUtcNow(), client, scheme, "", $"the request is malformed: {reason}") with
        {
            Status = (cause as BadHttpRequestException)?.StatusCode ?? 400,
        });
    }

    private sealed class Logger(KestrelRefusals refusals, ILogger log) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Debug || log.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel != LogLevel.Debug)
                log.Log(logLevel, eventId, state, exception, formatter);
            else if (state is IReadOnlyList<KeyValuePair<string, object?>> values)
                refusals.Add(eventId.Name, values, exception);
        }
    }
}
