using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Daemon.Usage;

/// <summary>
/// The CPU and memory of each service's tasks on this node, so that the sum over all nodes counts each task once. It works only during a
/// scrape, and catches up from the samples then.
/// </summary>
internal sealed class ServiceUsageMetrics(UsageSampler sampler, Func<IReadOnlyDictionary<ServiceId, MeasuredService>> listServices)
{
    private const double Milli = 1000;

    private readonly Lock gate = new();

    /// <summary>The sum of the tasks' own counters would fall when a task ends, which Prometheus takes for a restart from zero.</summary>
    private Dictionary<MeasuredService, double> cpuSeconds = [];

    /// <summary>The time of the newest sample in <see cref="cpuSeconds"/>.</summary>
    private TimeSpan counted;

    internal void Write(MetricList to)
    {
        var services = listServices();
        var memory = services.Values.Distinct().ToDictionary(service => service, _ => 0.0);
        lock (gate)
        {
            var samples = sampler.Samples;
            cpuSeconds = memory.Keys.ToDictionary(service => service, service => cpuSeconds.GetValueOrDefault(service));
            foreach (var sample in samples.Where(sample => sample.At > counted))
            {
                Add(cpuSeconds, sample, task => task.MilliCpus / Milli * sample.Period.TotalSeconds);
                counted = sample.At;
            }

            if (samples is [.., var newest])
                Add(memory, newest, task => (long)task.MemoryKibibytes << 10);
            to.Counters("orch_service_cpu_seconds_total", "The CPU time of a service's tasks on this node", ToPoints(cpuSeconds));
        }

        to.Gauges("orch_service_memory_bytes", "The working set of a service's tasks on this node", ToPoints(memory));

        void Add(Dictionary<MeasuredService, double> totals, UsageSample sample, Func<TaskSample, double> amount)
        {
            foreach (var task in sample.Tasks)
            {
                if (services.TryGetValue(task.Service, out var service))
                    totals[service] += amount(task);
            }
        }
    }

    private static IEnumerable<MetricPoint> ToPoints(Dictionary<MeasuredService, double> totals) =>
        totals.OrderBy(total => total.Key.Name, StringComparer.Ordinal)
            .Select(total => new MetricPoint([("stack", total.Key.Stack), ("service", total.Key.Name)], total.Value));
}
