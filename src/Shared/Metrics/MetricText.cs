using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Orchestrator.Shared.Metrics;

/// <summary>Prometheus' text format, version 0.0.4.</summary>
public static class MetricText
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    public static string Format(MetricList metrics)
    {
        var text = new StringBuilder();
        foreach (var metric in metrics.All)
        {
            Head(text, metric);
            foreach (var point in metric.Points)
            {
                if (point.Buckets is { } ranges)
                    Histogram(text, metric.Name, point, ranges);
                else
                    Sample(text, metric.Name, point.Value, point.Labels);
            }
        }

        return text.ToString();
    }

    private static void Head(StringBuilder text, Metric metric)
    {
        var kind = metric.Kind switch
        {
            MetricKind.Gauge => "gauge",
            MetricKind.Counter => "counter",
            MetricKind.Histogram => "histogram",
            _ => throw new UnreachableException(),
        };
        text.Append("# HELP ").Append(metric.Name).Append(' ')
            .Append(metric.Help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal))
            .Append('\n');
        text.Append("# TYPE ").Append(metric.Name).Append(' ').Append(kind).Append('\n');
    }

    /// <summary>Buckets are cumulative here: each also counts the durations of the buckets below it.</summary>
    private static void Histogram(StringBuilder text, string name, MetricPoint point, HistogramBuckets ranges)
    {
        var all = 0L;
        for (var i = 0; i < ranges.Counts.Length; i++)
        {
            all += ranges.Counts[i];
            Sample(text, $"{name}_bucket", all, point.Labels.Add(("le", i < ranges.Limits.Length ? Number(ranges.Limits[i]) : "+Inf")));
        }

        Sample(text, $"{name}_sum", point.Value, point.Labels);
        Sample(text, $"{name}_count", all, point.Labels);
    }

    private static void Sample(StringBuilder text, string name, double value, ImmutableArray<(string Name, string Value)> labels)
    {
        text.Append(name);
        for (var i = 0; i < labels.Length; i++)
        {
            text.Append(i == 0 ? '{' : ',').Append(labels[i].Name).Append("=\"");
            foreach (var letter in labels[i].Value)
                _ = letter switch { '\\' =>
                    text.Append("\\\\"), '"' => text.Append("\\\""), '\n' => text.Append("\\n"), _ => text.Append(letter) };
            text.Append('"');
        }

        text.Append(labels.Length > 0 ? "} " : " ").Append(Number(value)).Append('\n');
    }

    private static string Number(double value) => value.ToString("R", CultureInfo.InvariantCulture);
}
