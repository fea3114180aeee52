using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Containers.Usage;

/// <summary>The counters of one task's cgroup.</summary>
public readonly record struct TaskCounters(ServiceId Service, long CpuNanoseconds, long MemoryBytes);
