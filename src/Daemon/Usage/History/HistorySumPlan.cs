using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>Adds up the parts that the nodes have of one subject.</summary>
internal static class HistorySumPlan
{
    /// <summary>The buckets of latency become quantiles, which cannot be added.</summary>
    internal static Dictionary<string, IReadOnlyList<long?>> Sum(IEnumerable<SubjectHistory> parts, int count)
    {
        var series = parts.SelectMany(part => part.Series).GroupBy(column => column.Key, column => column.Value, StringComparer.Ordinal)
            .ToDictionary(same => same.Key, same => Add([.. same], count), StringComparer.Ordinal);
        if (!SeriesKey.Buckets.All(series.ContainsKey))
            return series;
        var steps = Enumerable.Range(0, count).Select(step => SeriesKey.Buckets.Select(name => series[name][step] ?? 0).ToList()).ToList();
        series[HistorySeries.MedianMicroseconds] = steps.ConvertAll(buckets => FindQuantile(buckets, 0.5));
        series[HistorySeries.P95Microseconds] = steps.ConvertAll(buckets => FindQuantile(buckets, 0.95));
        foreach (var name in SeriesKey.Buckets)
            series.Remove(name);
        return series;
    }

    /// <summary>
    /// Interpolates within a bucket, as Prometheus does. The last bucket has no upper limit, so it counts as its lower one.
    /// </summary>
    internal static long? FindQuantile(IReadOnlyList<long> buckets, double share)
    {
        var (limits, rest) = (RouteTraffic.LatencyLimits, share * buckets.Sum());
        foreach (var (index, count) in buckets.Index())
        {
            if (count > 0 && rest <= count)
            {
                var lower = index == 0 ? 0 : limits[index - 1];
                return (long)Math.Round(1e6 * (lower + ((limits[Math.Min(index, limits.Count - 1)] - lower) * rest / count)));
            }

            rest -= count;
        }

        return null;
    }

    private static IReadOnlyList<long?> Add(List<IReadOnlyList<long?>> columns, int count)
    {
        var sums = new long?[count];
        foreach (var (step, value) in columns.SelectMany(column => column.Take(count).Index()))
            sums[step] = value is null ? sums[step] : value + (sums[step] ?? 0);
        return sums;
    }
}
