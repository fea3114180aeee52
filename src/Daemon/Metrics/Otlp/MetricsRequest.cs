using System.Diagnostics;
using Orchestrator.Daemon.Metrics.Otlp.Messages;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>Writes metrics as a request of the OpenTelemetry protocol, with the same names as for Prometheus.</summary>
internal static class MetricsRequest
{
    /// <param name="resource">The resource that the metrics describe, by the names of OpenTelemetry's conventions.</param>
    internal static ExportMetricsServiceRequest Build(
        MetricList metrics, IEnumerable<KeyValuePair<string, string>> resource, CounterStartTimes starts, DateTimeOffset now)
    {
        var scope = new ScopeMetrics { Scope = new() { Name = "orch", Version = Release.Version } };
        scope.Metrics.AddRange(metrics.All.Where(m => !m.Points.IsEmpty).Select(m => Metric(m, starts, Nanoseconds(now))));
        var about = new Resource();
        about.Attributes.AddRange(resource.Select(r => Attribute(r.Key, r.Value)));
        return new() { ResourceMetrics = { new ResourceMetrics { Resource = about, ScopeMetrics = { scope } } } };
    }

    private static Messages.Metric Metric(Shared.Metrics.Metric metric, CounterStartTimes starts, ulong now)
    {
        var message = new Messages.Metric { Name = metric.Name, Description = metric.Help };
        switch (metric.Kind)
        {
            case MetricKind.Gauge:
                message.Gauge = new() { DataPoints = { metric.Points.Select(p => Number(p, now)) } };
                break;
            case MetricKind.Counter:
                message.Sum = new() { AggregationTemporality = AggregationTemporality.Cumulative, IsMonotonic = true };
                foreach (var point in metric.Points)
                {
                    var number = Number(point, now);
                    number.StartTimeUnixNano = Nanoseconds(starts.For(metric, point));
                    message.Sum.DataPoints.Add(number);
                }

                break;
            case MetricKind.Histogram:
                message.Histogram = new()
                {
                    AggregationTemporality = AggregationTemporality.Cumulative,
                    DataPoints = { metric.Points.Select(p => Durations(p, Nanoseconds(starts.For(metric, p)), now)) },
                };
                break;
            default:
                throw new UnreachableException();
        }

        return message;
    }

    private static NumberDataPoint Number(MetricPoint point, ulong now) =>
        new() { TimeUnixNano = now, AsDouble = point.Value, Attributes = { Attributes(point) } };

    private static HistogramDataPoint Durations(MetricPoint point, ulong since, ulong now)
    {
        var ranges = point.Buckets ?? throw new UnreachableException();
        return new()
        {
            StartTimeUnixNano = since,
            TimeUnixNano = now,
            Count = (ulong)ranges.Counts.Sum(),
            Sum = point.Value,
            BucketCounts = { ranges.Counts.Select(c => (ulong)c) },
            ExplicitBounds = { ranges.Limits },
            Attributes = { Attributes(point) },
        };
    }

    private static IEnumerable<KeyValue> Attributes(MetricPoint point) => point.Labels.Select(l => Attribute(l.Name, l.Value));

    private static KeyValue Attribute(string name, string value) => new() { Key = name, Value = new() { StringValue = value } };

    private static ulong Nanoseconds(DateTimeOffset at) => (ulong)(at - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
}
