using Orchestrator.Shared.Metrics;

namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>
/// The start time of each counter and histogram, which every report includes. Most count from the daemon's start on. A count that appears
/// later, or that has become smaller, began again after the former report: this node has become a manager, or a new service has the name of
/// a removed one.
/// </summary>
internal sealed class CounterStartTimes
{
    private readonly DateTimeOffset reported;
    private readonly Dictionary<(string Metric, string Labels), (double Count, DateTimeOffset Since)> known;

    /// <param name="began">The daemon's start.</param>
    internal CounterStartTimes(DateTimeOffset began)
        : this(began, [])
    {
    }

    private CounterStartTimes(DateTimeOffset reported, Dictionary<(string, string), (double, DateTimeOffset)> known)
    {
        this.reported = reported;
        this.known = known;
    }

    internal DateTimeOffset For(Metric metric, MetricPoint point) => known[Key(metric, point)].Since;

    /// <summary>The start times for a report of these metrics.</summary>
    internal CounterStartTimes Next(MetricList metrics, DateTimeOffset now)
    {
        var next = new Dictionary<(string, string), (double, DateTimeOffset)>();
        foreach (var metric in metrics.All.Where(m => m.Kind != MetricKind.Gauge))
        {
            foreach (var point in metric.Points)
            {
                var (key, count) = (Key(metric, point), point.Buckets?.Counts.Sum() ?? point.Value);
                next[key] = (count, known.TryGetValue(key, out var before) && count >= before.Count ? before.Since : reported);
            }
        }

        return new(now, next);
    }

    private static (string, string) Key(Metric metric, MetricPoint point) =>
        (metric.Name, string.Join('\n', point.Labels.Select(l => l.Value)));
}
