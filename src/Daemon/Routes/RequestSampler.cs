using Orchestrator.Proxy;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Routes;

/// <summary>Collects the requests of services with recent errors for the heartbeats. Any thread may use it.</summary>
internal sealed class RequestSampler(TimeProvider time)
{
    /// <summary>The successes after an error are reported for this long, so that the leader knows the share.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromMinutes(5);

    private readonly Lock guard = new();
    private readonly TrafficCounter counter = new(time.GetUtcNow());
    private readonly Dictionary<ServiceId, long> failedAt = [];
    private readonly Dictionary<ServiceId, RequestSample> pending = [];

    internal void Count(ProxyStatus status)
    {
        lock (guard)
        {
            foreach (var (service, _) in failedAt.Where(entry => time.GetElapsedTime(entry.Value) >= ReportTime).ToList())
            {
                failedAt.Remove(service);
                pending.Remove(service);
            }

            var counted = counter.Read(status).Select(route =>
                new RequestSample(route.ServiceId, route.Requests, Math.Min(route.Errors, route.Requests), null)
                {
                    ClientTimeouts = route.ClientTimeouts,
                });
            foreach (var sample in counted.Concat(status.Ejections).OrderBy(sample => sample.Errors == 0 && sample.Reason is null))
                Add(sample);
        }
    }

    /// <summary>Returns the samples that were collected since the last call. Returns null in place of an empty list.</summary>
    internal IReadOnlyList<RequestSample>? Take()
    {
        lock (guard)
        {
            List<RequestSample>? samples = pending.Count == 0 ? null : [.. pending.Values];
            pending.Clear();
            return samples;
        }
    }

    private void Add(RequestSample sample)
    {
        if (sample.Errors > 0 || sample.Reason is not null)
            failedAt[sample.ServiceId] = time.GetTimestamp();
        if (!failedAt.ContainsKey(sample.ServiceId))
            return;
        pending[sample.ServiceId] = pending.GetValueOrDefault(sample.ServiceId) is { } sum
            ? new(sum.ServiceId, sum.Requests + sample.Requests, sum.Errors + sample.Errors, sample.Reason ?? sum.Reason)
            {
                ClientTimeouts = sum.ClientTimeouts + sample.ClientTimeouts,
            }
            : sample;
    }
}
