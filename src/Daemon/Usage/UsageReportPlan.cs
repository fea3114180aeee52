using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Usage;

/// <summary>Turns a node's samples into series, and adds up the series of all nodes.</summary>
internal static class UsageReportPlan
{
    /// <param name="samples">The oldest first.</param>
    /// <param name="step">A multiple of <see cref="UsageSampler.Interval"/>.</param>
    /// <param name="task">The only task to count; null: all tasks.</param>
    internal static UsageReport ForNode(NodeId node, IReadOnlyList<UsageSample> samples, TimeSpan now, TimeSpan step, TaskId? task = null)
    {
        var report = new UsageReport { StepSeconds = (int)step.TotalSeconds, Nodes = [new() { NodeId = node }] };
        if (samples is not [.., var newest])
            return report;

        // The newest sample counts as the present until the next one is overdue. Ages are rounded, because the timer is not exact.
        var missed = Math.Max(0, (int)((now - newest.At) / UsageSampler.Interval) - 1);
        var samplesInStep = (int)(step / UsageSampler.Interval);
        var byAge = samples.ToLookup(s => (missed + (int)Math.Round((newest.At - s.At) / UsageSampler.Interval)) / samplesInStep);
        var length = Math.Min(byAge.Max(same => same.Key) + 1, (int)(UsageSampler.Window / step));
        var steps = Enumerable.Range(0, length).Select(i => byAge[length - 1 - i].ToList()).ToList();
        return report with
        {
            Nodes =
            [
                new()
                {
                    NodeId = node,
                    TotalMilliCpus = newest.MilliCpus.Total, MilliCpus = Means(s => s.MilliCpus),
                    TotalMemoryBytes = newest.Memory.Total, MemoryBytes = Means(s => s.Memory),
                    TotalDiskBytes = newest.Disk.Total, DiskBytes = Means(s => s.Disk),
                },
            ],
            Services = ForServices(steps, task),
        };

        List<long?> Means(Func<UsageSample, UsedAmount> amount) =>
            steps.ConvertAll(some => some.Count == 0 ? (long?)null : some.Sum(s => amount(s).Used) / some.Count);
    }

    /// <param name="isVisible">False for a service that was removed, or that the caller may not see.</param>
    internal static UsageReport ForCluster(IReadOnlyList<UsageReport> nodes, TimeSpan step, Func<ServiceId, bool> isVisible) => new()
    {
        StepSeconds = (int)step.TotalSeconds,
        Nodes = [.. nodes.SelectMany(report => report.Nodes)],
        Services =
        [
            .. nodes.SelectMany(report => report.Services).Where(series => isVisible(series.ServiceId))
                .GroupBy(series => series.ServiceId).OrderBy(parts => parts.Key).Select(parts => new ServiceUsageSeries
                {
                    ServiceId = parts.Key,
                    MilliCpus = Sum([.. parts.Select(part => part.MilliCpus)]),
                    MemoryBytes = Sum([.. parts.Select(part => part.MemoryBytes)]),
                }),
        ],
    };

    /// <summary>Keeps of each node only the reason why its tasks are missing from the sums.</summary>
    internal static UsageReport WithoutHosts(UsageReport report) =>
        report with { Nodes = [.. report.Nodes.Select(node => new NodeUsageSeries { NodeId = node.NodeId, Problem = node.Problem })] };

    /// <summary>A sample without the service counts as zero in a step's mean, so that a task that moves is not counted twice.</summary>
    private static List<ServiceUsageSeries> ForServices(List<List<UsageSample>> steps, TaskId? task)
    {
        var sums = new Dictionary<ServiceId, (long?[] Cpu, long?[] Memory)>();
        foreach (var (i, step) in steps.Index())
        {
            foreach (var sample in step.SelectMany(s => s.Tasks).Where(s => task is null || s.Task == task))
            {
                if (!sums.TryGetValue(sample.Service, out var sum))
                    sums[sample.Service] = sum = (new long?[steps.Count], new long?[steps.Count]);
                sum.Cpu[i] = (sum.Cpu[i] ?? 0) + sample.MilliCpus;
                sum.Memory[i] = (sum.Memory[i] ?? 0) + ((long)sample.MemoryKibibytes << 10);
            }
        }

        return
        [
            .. sums.Select(s =>
                new ServiceUsageSeries { ServiceId = s.Key, MilliCpus = Means(s.Value.Cpu), MemoryBytes = Means(s.Value.Memory) }),
        ];

        long?[] Means(long?[] totals) => [.. totals.Select((total, i) => total / Math.Max(1, steps[i].Count))];
    }

    /// <summary>The series end together. One of a node that started later is shorter.</summary>
    private static long?[] Sum(IReadOnlyList<IReadOnlyList<long?>> parts)
    {
        var sum = new long?[parts.Max(part => part.Count)];
        foreach (var part in parts)
        {
            var offset = sum.Length - part.Count;
            for (var i = 0; i < part.Count; i++)
            {
                if (part[i] is { } value)
                    sum[offset + i] = (sum[offset + i] ?? 0) + value;
            }
        }

        return sum;
    }
}
