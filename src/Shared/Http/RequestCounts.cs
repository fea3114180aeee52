using System.Collections.Concurrent;
using System.Globalization;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Shared.Http;

/// <summary>Counts responses by their status code.</summary>
public sealed class RequestCounts
{
    private readonly ConcurrentDictionary<int, Counter> byStatus = new();

    internal void Add(int status) => byStatus.GetOrAdd(status, static _ => new()).Add();

    public void Write(MetricList to) => to.Counters(
        "orch_api_requests_total", "Calls of the Engine API that this daemon has answered", "code",
        byStatus.OrderBy(c => c.Key).Select(c => (c.Key.ToString(CultureInfo.InvariantCulture), (double)c.Value.Value)));
}
