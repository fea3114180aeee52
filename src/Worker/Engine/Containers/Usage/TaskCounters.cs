using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Usage;

/// <summary>The counters of one task's cgroup.</summary>
/// <param name="MemoryBytes">The working set, as <c>docker stats</c> shows it.</param>
public readonly record struct TaskCounters(ServiceId Service, long CpuNanoseconds, long MemoryBytes)
{
    /// <summary>The anonymous and the shared memory. The kernel can drop the rest, and more replicas would not lower it.</summary>
    public long OwnMemoryBytes { get; init; }

    /// <summary>Zero: no limit.</summary>
    public long MemoryLimitBytes { get; init; }

    /// <summary>Zero: no limit.</summary>
    public long NanoCpusLimit { get; init; }
}
