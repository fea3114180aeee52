using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Orchestrator.Runtime;

/// <summary>
/// The resource usage of a container, as counted by its cgroups and its network namespace. A member is absent when this host does not count
/// it.
/// </summary>
public sealed record ContainerUsage
{
    public required string Id { get; init; }
    public CpuCounters? Cpu { get; init; }
    public MemoryCounters? Memory { get; init; }
    public PidsCounters? Processes { get; init; }

    /// <summary>By device.</summary>
    public ImmutableArray<BlockIoCounters> Devices { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The interfaces of the network namespace that the first process is in, without the loopback.</summary>
    public ImmutableArray<InterfaceCounters> Interfaces { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>Nanoseconds of CPU time, and how often a quota throttled the container.</summary>
public sealed record CpuCounters(long Total, long User, long Kernel, long Periods, long ThrottledPeriods, long ThrottledTime);

/// <summary>The memory counters of a cgroup, in bytes.</summary>
/// <param name="Usage">In use now.</param>
/// <param name="Peak">The highest usage so far; 0 when the kernel does not report it.</param>
/// <param name="Limit">Null: no limit.</param>
/// <param name="Failures">How often the limit was reached.</param>
/// <param name="Stat">The kernel's memory.stat, line by line.</param>
public sealed record MemoryCounters(
    long Usage, [property: JsonPropertyName("most")] long Peak, long? Limit, long Failures, ImmutableDictionary<string, long> Stat)
{
    public ImmutableDictionary<string, long> Stat { get; init => field = value ?? []; } = Stat ?? [];

    /// <summary>The number of processes that the kernel has killed for memory.</summary>
    public long OomKills { get; init; }
}

/// <summary>The counters of the pids controller.</summary>
/// <param name="Current">Processes and threads.</param>
/// <param name="Limit">Null: no limit.</param>
public sealed record PidsCounters(long Current, long? Limit);

/// <summary>Block I/O on one device: bytes and operations.</summary>
public sealed record BlockIoCounters(long Major, long Minor, long ReadBytes, long WrittenBytes, long Reads, long Writes);

/// <summary>The traffic counters of one network interface.</summary>
public sealed record InterfaceCounters(
    string Name, long RxBytes, long RxPackets, long RxErrors, long RxDropped, long TxBytes, long TxPackets, long TxErrors, long TxDropped);
