using System.Collections.Immutable;

namespace Orchestrator.Runtime.Spec;

/// <summary>Limits that cgroups enforce. Absent ones stay as in the parent group.</summary>
public sealed record OciResources
{
    /// <summary>The last matching rule decides. Empty: no rule is written.</summary>
    public ImmutableArray<OciDeviceRule> Devices { get; init => field = value.IsDefault ? [] : value; } = [];

    public OciMemory? Memory { get; init; }
    public OciCpu? Cpu { get; init; }
    public OciPids? Pids { get; init; }
    public OciBlockIo? BlockIO { get; init; }
    public ImmutableArray<OciHugepageLimit> HugepageLimits { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Marks for the container's packets, which only cgroup v1 has.</summary>
    public OciNetwork? Network { get; init; }

    /// <summary>cgroup v2 files and their values, written unchanged. Refused if the host has no v2 hierarchy.</summary>
    public ImmutableDictionary<string, string> Unified { get; init =>
        field = value ?? ImmutableDictionary<string, string>.Empty; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>An entry of the OCI spec's <c>linux.resources.devices</c>, which allows or denies access to devices.</summary>
public sealed record OciDeviceRule
{
    public bool Allow { get; init; }

    /// <summary><c>a</c> (all, default), <c>c</c> or <c>b</c>.</summary>
    public string? Type { get; init; }

    public long? Major { get; init; }
    public long? Minor { get; init; }

    /// <summary>Letters of <c>rwm</c>; absent is all three.</summary>
    public string? Access { get; init; }
}

/// <summary>Bytes; -1 is unlimited.</summary>
public sealed record OciMemory
{
    public long? Limit { get; init; }
    public long? Reservation { get; init; }

    /// <summary>Memory and swap together, as Docker's <c>--memory-swap</c>.</summary>
    public long? Swap { get; init; }

    public ulong? Swappiness { get; init; }

    [System.Text.Json.Serialization.JsonPropertyName("disableOOMKiller")]
    public bool? DisableOomKiller { get; init; }
}

/// <summary>The OCI spec's <c>linux.resources.cpu</c>: a container's CPU weight, quotas and cpuset.</summary>
public sealed record OciCpu
{
    public ulong? Shares { get; init; }

    /// <summary>Microseconds of CPU time per <see cref="Period"/>; 0 or less is unlimited.</summary>
    public long? Quota { get; init; }

    public ulong? Period { get; init; }

    /// <summary>
    /// Microseconds of real-time CPU time per <see cref="RealtimePeriod"/>; cgroup v1 on kernels with RT_GROUP_SCHED.
    /// </summary>
    public long? RealtimeRuntime { get; init; }

    public ulong? RealtimePeriod { get; init; }
    public string? Cpus { get; init; }
    public string? Mems { get; init; }
}

/// <summary>The OCI spec's <c>linux.resources.pids</c>: the limit on a container's processes and threads.</summary>
public sealed record OciPids
{
    /// <summary>0 or less is unlimited.</summary>
    public long Limit { get; init; }
}

/// <summary>The OCI spec's <c>linux.resources.blockIO</c>: a container's I/O weights and rate limits.</summary>
public sealed record OciBlockIo
{
    /// <summary>10 to 1000.</summary>
    public ushort? Weight { get; init; }

    public ImmutableArray<OciWeightDevice> WeightDevice { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciThrottle> ThrottleReadBpsDevice { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciThrottle> ThrottleWriteBpsDevice { get; init => field = value.IsDefault ? [] : value; } = [];

    [System.Text.Json.Serialization.JsonPropertyName("throttleReadIOPSDevice")]
    public ImmutableArray<OciThrottle> ThrottleReadIopsDevice { get; init => field = value.IsDefault ? [] : value; } = [];

    [System.Text.Json.Serialization.JsonPropertyName("throttleWriteIOPSDevice")]
    public ImmutableArray<OciThrottle> ThrottleWriteIopsDevice { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>A rate limit for one block device in <c>OciBlockIo</c>, in bytes or operations per second.</summary>
public sealed record OciThrottle
{
    public long Major { get; init; }
    public long Minor { get; init; }
    public ulong Rate { get; init; }
}

/// <summary>A container's relative I/O weight on one block device, as part of <c>OciBlockIo</c>.</summary>
public sealed record OciWeightDevice
{
    public long Major { get; init; }
    public long Minor { get; init; }

    /// <summary>10 to 1000.</summary>
    public ushort Weight { get; init; }
}

/// <summary>An entry of the OCI spec's <c>linux.resources.hugepageLimits</c>: the limit for huge pages of one size.</summary>
public sealed record OciHugepageLimit
{
    /// <summary>As the kernel names it: <c>2MB</c>, <c>1GB</c>.</summary>
    public required string PageSize { get; init; }

    /// <summary>Bytes.</summary>
    public ulong Limit { get; init; }
}

/// <summary>The OCI spec's <c>linux.resources.network</c>: the class id and priorities of a container's packets.</summary>
public sealed record OciNetwork
{
    [System.Text.Json.Serialization.JsonPropertyName("classID")]
    public uint? ClassId { get; init; }

    public ImmutableArray<OciInterfacePriority> Priorities { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>The priority of a container's traffic on one interface, as part of <c>OciNetwork</c>.</summary>
public sealed record OciInterfacePriority
{
    /// <summary>The interface, as the runtime's own network namespace names it.</summary>
    public required string Name { get; init; }

    public uint Priority { get; init; }
}
