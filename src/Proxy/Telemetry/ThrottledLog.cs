using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Proxy.Guards;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>
/// Limits the rate of each category of the log. Kestrel logs every unexpected exception, so a client that finds one could fill the disk.
/// </summary>
internal sealed class ThrottledLog(ILoggerProvider target, MonotonicClock clock) : ILoggerProvider
{
    internal const int Burst = 100;

    private static readonly RateLimitConfig Rate = new() { Requests = 1, Period = TimeSpan.FromMinutes(1), Burst = Burst };

    private readonly RateLimiter rates = new();

    public ILogger CreateLogger(string categoryName) => new Category(target.CreateLogger(categoryName), rates, clock);

    public void Dispose() => target.Dispose();

    private sealed class Category(ILogger target, RateLimiter rates, MonotonicClock clock) : ILogger
    {
        private long dropped;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (Admit())
                Write(logLevel, eventId, formatter(state, exception), exception);
        }

        private bool Admit()
        {
            if (rates.Take(this, Rate, IPAddress.None, clock.Now) <= TimeSpan.Zero)
                return true;
            Interlocked.Increment(ref dropped);
            return false;
        }

        private void Write(LogLevel level, EventId id, string line, Exception? exception)
        {
            if (Interlocked.Exchange(ref dropped, 0) is > 0 and var count)
                target.EventsDropped(count);
            target.Log(level, id, line, exception, static (text, _) => text);
        }
    }
}
