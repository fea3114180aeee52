using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Daemon.Usage;

/// <summary>One reading of the kernel's counters. CPU times only grow, so a sample needs two readings.</summary>
/// <param name="At">On the monotonic clock of this daemon.</param>
/// <param name="CpuTicks">The busy and the total time of all CPUs since boot.</param>
internal sealed record UsageCounters(
    TimeSpan At, int Cpus, UsedAmount CpuTicks, UsedAmount Memory, UsedAmount Disk, IReadOnlyDictionary<TaskId, TaskCounters> Tasks);
