using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>
/// Measures the node's capacity between two heartbeats, so it needs no timer. It reads the tasks' cgroups only when the available memory
/// has changed, and once a minute. One session at a time uses it.
/// </summary>
internal sealed class CapacityReporter(AgentOptions options, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan TaskInterval = TimeSpan.FromMinutes(1);

    private readonly LoopWork work = new("capacity", time, log);
    private CapacityReport? measured;
    private long? sampledAt;
    private long tasksReadAt;

    /// <summary>The same object until a figure has changed noticeably. Null before the first sample.</summary>
    internal CapacityReport? Current { get; private set; }

    internal void Sample()
    {
        if (options.FreeResources is null || (sampledAt is { } last && time.GetElapsedTime(last) < Interval))
            return;
        sampledAt = time.GetTimestamp();
        work.Try("measuring the free memory and disk space", Measure);
    }

    private void Measure()
    {
        var free = options.FreeResources!();
        if (measured is null || time.GetElapsedTime(tasksReadAt) >= TaskInterval || CapacityPlan.MayHaveOtherTasks(measured, free))
        {
            var tasks = options.TaskCounters?.Invoke(static _ => true).Values ?? [];

            // The memory of a task that ends between two readings must not seem to be another program's.
            free = free with { MemoryBytes = Math.Max(free.MemoryBytes, options.FreeResources().MemoryBytes) };
            (measured, tasksReadAt) = (CapacityPlan.Measure(free, tasks), time.GetTimestamp());
        }

        measured = measured with { DiskBytes = free.DiskBytes, Inodes = free.Inodes };
        if (Current is null || CapacityPlan.HasChanged(Current, measured))
            Current = measured;
    }
}
