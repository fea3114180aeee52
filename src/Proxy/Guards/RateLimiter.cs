using System.Net;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Guards;

/// <summary>
/// The token buckets of all routes and clients. A bucket is one number, the time at which it is full again (the generic cell rate
/// algorithm). A flood of addresses pushes out the buckets of quiet clients, which then start full: it never locks a client out.
/// </summary>
internal sealed class RateLimiter
{
    internal const int MaxBuckets = 65_536;

    private readonly Lock guard = new();
    private readonly RecentTable<Bucket, long> fullAt = new(MaxBuckets);

    internal int Count => fullAt.Count;

    internal static bool IsValid(RateLimitConfig limit) => limit is { Requests: > 0, Period.Ticks: > 0, Burst: null or > 0 };

    /// <summary>Takes a token and returns zero, or returns the time until there is one.</summary>
    /// <param name="route">Stands for the route, by its equality.</param>
    /// <param name="now">Of a monotonic clock.</param>
    internal TimeSpan Take(object route, RateLimitConfig limit, IPAddress client, TimeSpan now)
    {
        var bucket = new Bucket(route, AddressRanges.ClientKey(client));
        var interval = Math.Max(1, limit.Period.Ticks / limit.Requests);
        var depth = (long)Int128.Min((Int128)interval * (limit.Burst ?? limit.Requests), long.MaxValue / 4);
        lock (guard)
        {
            // The upper bound matters after the limit has been changed: a bucket is never emptier than empty.
            var debt = fullAt.TryGet(bucket, out var at) ? Math.Clamp(at - now.Ticks, 0, depth) : 0;
            var wait = Math.Max(0, debt + interval - depth);
            fullAt.Set(bucket, now.Ticks + debt + (wait == 0 ? interval : 0));
            return new(wait);
        }
    }

    private readonly record struct Bucket(object Route, ulong Client)
    {
        // Clients choose their addresses, so the hash has a seed that they do not know.
        public override int GetHashCode() => HashCode.Combine(Route, (uint)Client, (uint)(Client >> 32));
    }
}
