using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Usage;

/// <summary>The usage of a host and of its tasks: the mean CPU since the previous sample, and the rest at its end.</summary>
/// <param name="At">On the monotonic clock of this daemon.</param>
internal sealed record UsageSample(TimeSpan At, UsedAmount MilliCpus, UsedAmount Memory, UsedAmount Disk, ImmutableArray<TaskSample> Tasks)
{
    /// <summary>The time since the previous sample. It is longer than the interval after a stall.</summary>
    internal TimeSpan Period { get; init; }
}

/// <summary>The part of a host's resource that is in use.</summary>
internal readonly record struct UsedAmount(long Used, long Total);

/// <summary>The usage of one task, in 24 bytes: a node keeps 240 of these for each task.</summary>
internal readonly record struct TaskSample(TaskId Task, ServiceId Service, int MilliCpus, uint MemoryKibibytes);
