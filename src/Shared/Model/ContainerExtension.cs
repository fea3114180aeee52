using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Model;

/// <summary>
/// Settings of a service's containers for which the Engine API's services have no field. Names and meanings are those of
/// <see cref="HostConfig"/>.
/// </summary>
/// <remarks>
/// Stock clients drop them when they post a spec back. So an update without this object keeps the old settings, and an empty object removes
/// them.
/// </remarks>
public sealed record ContainerExtension
{
    private static readonly ContainerExtension None = new();

    public bool Privileged { get; init; }
    /// <summary>Devices of the host that runs the task.</summary>
    public IReadOnlyList<DeviceMapping> Devices { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> DeviceCgroupRules { get; init => field = value ?? []; } = [];

    /// <summary>CDI devices that the scheduler counts: each task gets its own.</summary>
    public IReadOnlyList<DeviceRequest> DeviceRequests { get; init => field = value ?? []; } = [];
    public long ShmSize { get; init; }
    public string? IpcMode { get; init; }
    public string? PidMode { get; init; }
    [JsonPropertyName("UTSMode")] public string? UtsMode { get; init; }
    public string? CgroupnsMode { get; init; }
    public string? CpusetCpus { get; init; }
    public long CpuShares { get; init; }
    public long MemorySwap { get; init; }
    public long? MemorySwappiness { get; init; }
    public bool OomKillDisable { get; init; }
    public long? CpuRealtimePeriod { get; init; }
    public long? CpuRealtimeRuntime { get; init; }
    public BlockIoLimits? BlockIo { get; init; }

    /// <summary>The service of the same stack whose container on the task's node has the network that this one joins.</summary>
    public string? NetworkOf { get; init; }

    /// <summary>The same for the PID namespace.</summary>
    public string? PidOf { get; init; }

    /// <summary>The same for the IPC namespace, with <c>/dev/shm</c>.</summary>
    public string? IpcOf { get; init; }

    /// <summary>While this check fails, the task gets no traffic and runs on. Containers outside of services have none.</summary>
    public HealthConfig? Readiness { get; init; }

    /// <summary>It is here and not in <see cref="TaskSpec.Placement"/>, so that an update by a stock client keeps it.</summary>
    public ServiceAffinity? Placement { get; init; }

    [JsonIgnore]
    public bool IsEmpty => Devices.Count + DeviceCgroupRules.Count + DeviceRequests.Count == 0
        && this with { Devices = None.Devices, DeviceCgroupRules = None.DeviceCgroupRules, DeviceRequests = None.DeviceRequests } == None;
}
