using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>A node's observations of one minute.</summary>
/// <param name="Samples">Not empty.</param>
/// <param name="Latest">Has the tasks' limits.</param>
internal sealed record Minute(
    IReadOnlyList<UsageSample> Samples, UsageCounters Latest, IReadOnlyDictionary<ServiceId, IncidentCount> Incidents,
    IReadOnlyList<RouteTraffic> Traffic);

/// <summary>Makes the rows of a minute, with the columns of <see cref="SeriesKey"/>. A route without requests has none.</summary>
internal static class MinutePlan
{
    internal static Dictionary<SeriesKey, long[]> ListRows(Minute minute)
    {
        var (samples, newest) = (minute.Samples, minute.Samples[^1]);
        var rows = new Dictionary<SeriesKey, long[]>();
        Add(SeriesKey.Host,
        [
            samples.Sum(sample => sample.MilliCpus.Used) / samples.Count, samples.Sum(sample => sample.Memory.Used >> 10) / samples.Count,
            newest.Disk.Used >> 10, newest.MilliCpus.Total, newest.Memory.Total >> 10, newest.Disk.Total >> 10,
        ]);
        foreach (var tasks in samples.SelectMany(sample => sample.Tasks).GroupBy(task => task.Service))
        {
            Add(SeriesKey.ForUsage(tasks.Key),
                [tasks.Sum(task => (long)task.MilliCpus) / samples.Count, tasks.Sum(task => (long)task.MemoryKibibytes) / samples.Count]);
        }

        foreach (var task in minute.Latest.Tasks.Values)
            Add(SeriesKey.ForUsage(task.Service), [0, 0, task.MemoryLimitBytes >> 10, task.NanoCpusLimit / 1_000_000]);
        foreach (var (service, count) in minute.Incidents)
            Add(SeriesKey.ForUsage(service), [0, 0, 0, 0, count.Restarts, count.OomKills]);
        foreach (var route in minute.Traffic)
        {
            long[] counts = [route.Requests, route.Errors, .. route.Latency];
            Add(SeriesKey.ForRequests(route.ServiceId), counts);
            Add(SeriesKey.ForRoute(route.ServiceId, route.Host, route.Path), counts);
        }

        return rows;

        void Add(SeriesKey key, long[] values)
        {
            if (!rows.TryGetValue(key, out var sums))
                rows[key] = sums = new long[key.Columns.Length];
            for (var column = 0; column < Math.Min(values.Length, sums.Length); column++)
                sums[column] += values[column];
        }
    }
}
