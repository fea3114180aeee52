namespace Orchestrator.Proxy.Upstream;

/// <summary>The idle connections of HTTP/1.1 to one port of a task. The newest is used first, so that the others can expire.</summary>
internal sealed class ConnectionPool : IDisposable
{
    /// <summary>Below the 5 seconds after which Node.js, Apache and uvicorn close an idle connection.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Below the shortest usual time, which is gunicorn's 2 seconds.</summary>
    private static readonly TimeSpan SafeIdleTime = TimeSpan.FromMilliseconds(750);

    private readonly Lock guard = new();
    private readonly List<Http1Connection> idle = [];
    private bool isDisposed;

    /// <param name="serverName">See <see cref="Http1Connection.ServerName"/>.</param>
    /// <param name="isIdempotent">Another request cannot be repeated, so it gets no connection that the task may be closing.</param>
    internal Http1Connection? TryTake(string? serverName, bool isIdempotent, MonotonicClock clock)
    {
        while (TakeNewest(serverName, isIdempotent ? TimeSpan.MinValue : clock.Now - SafeIdleTime) is { } connection)
        {
            if (isIdempotent ? connection.IsUsable : connection.IsCertainlyOpen)
                return connection;
            connection.Dispose();
        }

        return null;
    }

    internal void Return(Http1Connection connection)
    {
        lock (guard)
        {
            if (!isDisposed)
            {
                connection.Timer.Restart(IdleTimeout);
                idle.Add(connection);
                return;
            }
        }

        connection.Dispose();
    }

    /// <summary>False if a request uses the connection.</summary>
    internal bool TryRemove(Http1Connection connection)
    {
        lock (guard)
            return idle.Remove(connection);
    }

    public void Dispose()
    {
        Http1Connection[] all;
        lock (guard)
        {
            (isDisposed, all) = (true, [.. idle]);
            idle.Clear();
        }

        foreach (var connection in all)
            connection.Dispose();
    }

    private Http1Connection? TakeNewest(string? serverName, TimeSpan usedAfter)
    {
        lock (guard)
        {
            for (var at = idle.Count - 1; at >= 0 && idle[at].IdleSince > usedAfter; at--)
            {
                if (idle[at] is var found && found.ServerName != serverName)
                    continue;
                idle.RemoveAt(at);
                return found;
            }

            return null;
        }
    }
}
