namespace Orchestrator.Proxy.Listening;

/// <summary>
/// Closes connections while the proxy is short of memory, and reports that and the limit of connections. Each connection and request is
/// bounded, but the product of the bounds is more than a small host has.
/// </summary>
internal sealed class OverloadMonitor(ConnectionTable connections, Func<bool> isShortOfMemory)
{
    internal static readonly TimeSpan ReportFor = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock guard = new();
    private long overflows;
    private TimeSpan fullUntil;
    private TimeSpan shortUntil;

    internal async Task RunAsync(MonotonicClock clock, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckInterval, clock.Time);
        await using var end = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
            Check(clock.Now);
    }

    internal void Check(TimeSpan now)
    {
        var (hasShed, before) = (connections.Count > 0 && isShortOfMemory() && connections.Shed() > 0, overflows);
        overflows = connections.Overflows;
        lock (guard)
            (shortUntil, fullUntil) = (hasShed ? now + ReportFor : shortUntil, overflows > before ? now + ReportFor : fullUntil);
    }

    internal string? FindProblem(TimeSpan now)
    {
        lock (guard)
        {
            return now < shortUntil ? "the proxy was short of memory, and has closed connections of the clients that had the most"
                : now < fullUntil ? $"the proxy has reached its limit of {connections.MaxConnections} connections"
                : null;
        }
    }
}
