using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>
/// Response of <c>GET /orch/usage</c>: the resources that nodes and services used in the last hour. Every series has a mean value for each
/// step and ends now, so that no two clocks are compared. A step without a sample is null. CPU is in thousandths of one CPU.
/// </summary>
public sealed record UsageReport
{
    public int StepSeconds { get; init; }
    public IReadOnlyList<NodeUsageSeries> Nodes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ServiceUsageSeries> Services { get; init => field = value ?? []; } = [];
}

/// <summary>The usage of a whole host, with the programs that orch has not started.</summary>
public sealed record NodeUsageSeries
{
    [JsonPropertyName("NodeID")] public required NodeId NodeId { get; init; }

    /// <summary>The reason why the node's series are missing, and its tasks from those of the services.</summary>
    public string? Problem { get; init; }

    public long TotalMilliCpus { get; init; }
    public long TotalMemoryBytes { get; init; }

    /// <summary>The size of the file system with the data root.</summary>
    public long TotalDiskBytes { get; init; }

    public IReadOnlyList<long?> MilliCpus { get; init => field = value ?? []; } = [];

    /// <summary>Without the caches that the kernel can free.</summary>
    public IReadOnlyList<long?> MemoryBytes { get; init => field = value ?? []; } = [];

    public IReadOnlyList<long?> DiskBytes { get; init => field = value ?? []; } = [];
}

/// <summary>The usage of all tasks of a service together.</summary>
public sealed record ServiceUsageSeries
{
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }
    public IReadOnlyList<long?> MilliCpus { get; init => field = value ?? []; } = [];

    /// <summary>Without the inactive file cache, as in <c>orch stats</c>.</summary>
    public IReadOnlyList<long?> MemoryBytes { get; init => field = value ?? []; } = [];
}
