using Orchestrator.Proxy;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Routes;

/// <summary>Turns the proxy's counters of canary tasks into the samples for the heartbeats. Any thread may use it.</summary>
internal sealed class CanarySampler
{
    private readonly Lock guard = new();
    private readonly HashSet<ServiceId> services = [];
    private Dictionary<(ServiceId Service, string Address), CanaryTraffic> counted = [];
    private Dictionary<(ServiceId Service, string Address), CanaryTraffic> reported = [];
    private DateTimeOffset? proxyStart;

    /// <summary>Whether the table has a canary, so that the counters have to be read often.</summary>
    internal bool IsActive
    {
        get
        {
            lock (guard)
                return services.Count > 0;
        }
    }

    internal void Follow(ProxyChanges changes)
    {
        lock (guard)
        {
            if (changes.Complete)
                services.Clear();
            foreach (var entry in changes.Backends)
                _ = entry.Backends.Any(backend => backend.IsCanary) ? services.Add(entry.ServiceId) : services.Remove(entry.ServiceId);
        }
    }

    internal void Count(ProxyStatus status)
    {
        lock (guard)
        {
            counted = status.Canaries.DistinctBy(c => (c.ServiceId, c.Address)).ToDictionary(c => (c.ServiceId, c.Address));

            // An earlier daemon has reported the requests so far. The counters of a new proxy begin at zero.
            reported = proxyStart is null ? counted : proxyStart == status.StartedAt ? reported : [];
            proxyStart = status.StartedAt;
        }
    }

    /// <summary>The requests since the last call; null if there were none.</summary>
    internal IReadOnlyList<CanarySample>? Take()
    {
        lock (guard)
        {
            if (ReferenceEquals(reported, counted))
                return null;
            var samples = counted.Values.Where(now => services.Contains(now.ServiceId)).Select(SinceLastReport)
                .Where(sample => sample.Requests > 0).ToList();
            reported = counted;
            return samples.Count == 0 ? null : samples;
        }
    }

    private CanarySample SinceLastReport(CanaryTraffic now) =>
        reported.GetValueOrDefault((now.ServiceId, now.Address)) is { } old && old.Requests <= now.Requests && old.Errors <= now.Errors
            ? new(now.ServiceId, now.Requests - old.Requests, now.Errors - old.Errors)
            : new(now.ServiceId, now.Requests, now.Errors);
}
