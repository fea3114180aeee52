using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>The counters of one route. They take memory from its first request on.</summary>
internal sealed class RouteCounters
{
    private const int ClientErrors = 0;
    private const int Errors = 1;
    private const int Ticks = 2;
    private const int ClientTimeouts = 3;
    private const int FirstBucket = 4;

    private static readonly long[] Limits = [.. RouteTraffic.LatencyLimits.Select(limit => (long)(limit * TimeSpan.TicksPerSecond))];

    private long[]? values;

    internal bool HasRequests => values is not null;

    internal void Add(int status, bool isBroken, TimeSpan latency)
    {
        var all = values ?? LazyInitializer.EnsureInitialized(ref values, () => new long[FirstBucket + Limits.Length + 1]);
        var bucket = 0;
        while (bucket < Limits.Length && latency.Ticks > Limits[bucket])
            bucket++;
        Interlocked.Increment(ref all[FirstBucket + bucket]);
        Interlocked.Add(ref all[Ticks], latency.Ticks);
        if (isBroken || status >= 400)
            Interlocked.Increment(ref all[isBroken || status >= 500 ? Errors : ClientErrors]);
    }

    /// <summary>Marks the error that was added last as a request whose client gave up waiting.</summary>
    internal void AddClientTimeout() => Interlocked.Increment(ref values![ClientTimeouts]);

    /// <summary>The counters without the route's names. It must have had a request.</summary>
    internal RouteTraffic Read()
    {
        long[] all = [.. values!];
        return new()
        {
            Requests = all[FirstBucket..].Sum(), ClientErrors = all[ClientErrors], Errors = all[Errors], Latency = all[FirstBucket..],
            LatencySum = new(all[Ticks]), ClientTimeouts = all[ClientTimeouts],
        };
    }
}
