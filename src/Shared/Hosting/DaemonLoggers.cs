using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>The daemon's loggers. Every part has one, so they also lead it to the daemon's <see cref="WorkFailures"/>.</summary>
/// <remarks>They hide stored values in every line but those of the audit, whose text no deployer may change.</remarks>
public sealed class DaemonLoggers(ILoggerFactory inner, WorkFailures failures) : ILoggerFactory
{
    public WorkFailures Failures => failures;

    public HostMask Mask { get; } = new();

    public ILogger CreateLogger(string categoryName) =>
        new DaemonLogger(inner.CreateLogger(categoryName), failures, categoryName == LogFilter.AuditCategory ? null : Mask);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();
}

/// <summary>Finds the <see cref="WorkFailures"/> of a logger.</summary>
public static class LoggerFailures
{
    /// <summary>Null in a process that has no conditions, such as the shim.</summary>
    public static WorkFailures? Failures(this ILogger log)
    {
        using var scope = log.BeginScope(FailureScope.Request);
        return (scope as FailureScope)?.Failures;
    }
}

/// <summary>A typed logger wraps the daemon's own, so no cast finds that. But it passes on the request for a scope.</summary>
internal sealed class FailureScope(WorkFailures? failures) : IDisposable
{
    internal static FailureScope Request { get; } = new(failures: null);

    internal WorkFailures? Failures => failures;

    public void Dispose()
    {
    }
}

internal sealed class DaemonLogger(ILogger target, WorkFailures failures, HostMask? hostMask) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state) where TState : notnull =>
        state is FailureScope ? new FailureScope(failures) : target.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (hostMask?.Current is not { IsEmpty: false } mask)
        {
            target.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        var shown = exception is null ? null : new MaskedException(mask.HideInMessage(exception.ToString()));
        target.Log(logLevel, eventId, state, shown, (values, _) => mask.HideInMessage(formatter(values, exception)));
    }

    /// <summary>Stands for another exception in the log, with that exception's whole text.</summary>
    private sealed class MaskedException(string text) : Exception(text)
    {
        public override string ToString() => Message;
    }
}
