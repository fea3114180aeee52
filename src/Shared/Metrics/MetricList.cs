using System.Collections.Immutable;

namespace Orchestrator.Shared.Metrics;

/// <summary>The type of a metric, as the Prometheus text format names it.</summary>
public enum MetricKind
{
    Gauge,

    /// <summary>Only grows, from zero at the start of what it counts.</summary>
    Counter,

    /// <summary>Durations, counted in buckets.</summary>
    Histogram,
}

/// <summary>A Prometheus metric family: its name, type, help text and samples.</summary>
/// <param name="Points">The present values, which differ in their labels.</param>
public sealed record Metric(string Name, MetricKind Kind, string Help, ImmutableArray<MetricPoint> Points);

/// <summary>One sample of a metric, identified by its labels.</summary>
/// <param name="Value">Of a histogram: the sum of the durations in seconds.</param>
/// <param name="Buckets">Only a histogram has them.</param>
public sealed record MetricPoint(ImmutableArray<(string Name, string Value)> Labels, double Value, HistogramBuckets? Buckets = null);

/// <summary>The distribution of the durations in one sample of a histogram.</summary>
/// <param name="Limits">The upper limits of the buckets in seconds, ascending.</param>
/// <param name="Counts">The number of durations in each bucket; the last one is above all limits.</param>
public sealed record HistogramBuckets(ImmutableArray<double> Limits, ImmutableArray<long> Counts);

/// <summary>
/// The metrics of one moment, to which each part of the daemon adds its own. No metrics library collects them, because that would bring
/// instruments and listeners that run all the time. Here most values are read from the state when somebody asks for them.
/// </summary>
public sealed class MetricList
{
    private readonly List<Metric> metrics = [];

    public IReadOnlyList<Metric> All => metrics;

    public MetricList Gauge(string name, string help, double value) => Add(name, MetricKind.Gauge, help, [new([], value)]);

    /// <param name="label">The label that tells the values apart.</param>
    public MetricList Gauges(string name, string help, string label, IEnumerable<(string Label, double Value)> values) =>
        Add(name, MetricKind.Gauge, help, Points(label, values));

    /// <summary>A gauge whose values have several labels.</summary>
    public MetricList Gauges(string name, string help, IEnumerable<MetricPoint> points) => Add(name, MetricKind.Gauge, help, [.. points]);

    /// <summary>An info metric: a gauge whose labels carry the information, and whose value is always 1.</summary>
    public MetricList Info(string name, string help, params ReadOnlySpan<(string Label, string Value)> facts) =>
        Add(name, MetricKind.Gauge, help, [new([.. facts], 1)]);

    public MetricList Counter(string name, string help, double value) => Add(name, MetricKind.Counter, help, [new([], value)]);

    public MetricList Counters(string name, string help, string label, IEnumerable<(string Label, double Value)> values) =>
        Add(name, MetricKind.Counter, help, Points(label, values));

    /// <summary>A counter whose values have several labels.</summary>
    public MetricList Counters(string name, string help, IEnumerable<MetricPoint> points) =>
        Add(name, MetricKind.Counter, help, [.. points]);

    /// <summary>Histograms that were counted elsewhere.</summary>
    public MetricList Histograms(string name, string help, IEnumerable<MetricPoint> points) =>
        Add(name, MetricKind.Histogram, help, [.. points]);

    public MetricList Histogram(string name, string help, Histogram durations) =>
        Add(name, MetricKind.Histogram, help, [Point([], durations)]);

    public MetricList Histograms(string name, string help, string label, ActionHistograms actions) =>
        Add(name, MetricKind.Histogram, help, [.. actions.All.Select(a => Point([(label, a.Name)], a.Durations))]);

    public MetricList Histograms(string name, string help, string label, IEnumerable<KeyValuePair<string, Histogram>> durations) =>
        Add(name, MetricKind.Histogram, help, [.. durations.Select(pair => Point([(label, pair.Key)], pair.Value))]);

    private static ImmutableArray<MetricPoint> Points(string label, IEnumerable<(string Label, double Value)> values) =>
        [.. values.Select(v => new MetricPoint([(label, v.Label)], v.Value))];

    private static MetricPoint Point(ImmutableArray<(string Name, string Value)> labels, Histogram durations) =>
        new(labels, durations.Sum.TotalSeconds, new(durations.Limits, durations.Counts));

    private MetricList Add(string name, MetricKind kind, string help, ImmutableArray<MetricPoint> points)
    {
        metrics.Add(new(name, kind, help, points));
        return this;
    }
}
