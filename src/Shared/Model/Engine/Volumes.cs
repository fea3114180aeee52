using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>A volume of a host.</summary>
public sealed record Volume
{
    public required string Name { get; init; }
    public string Driver { get => field ?? "local"; init; } = "local";
    public string Mountpoint { get => field ?? ""; init; } = "";
    public DateTimeOffset CreatedAt { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public string Scope { get => field ?? "local"; init; } = "local";
    /// <summary>Only in <c>system df</c>.</summary>
    public VolumeUsage? UsageData { get; init; }
    /// <summary>Only for a volume of a CSI plugin.</summary>
    public ClusterVolume? ClusterVolume { get; init; }
}

/// <summary>A volume's <c>UsageData</c>, as <c>GET /system/df</c> reports it.</summary>
/// <param name="Size">Bytes; -1: not counted.</param>
/// <param name="RefCount">Containers that use it, or 1 for services without one; -1: not counted.</param>
public sealed record VolumeUsage(long Size, long RefCount);

/// <summary>Body of <c>POST /volumes/create</c>.</summary>
public sealed record VolumeCreateRequest
{
    /// <summary>Empty: a name is generated, and the volume counts as anonymous.</summary>
    public string Name { get => field ?? ""; init; } = "";
    public string Driver { get => field ?? ""; init; } = "";
    /// <summary>For the local driver: <c>type</c>, <c>device</c> and <c>o</c>, as in mount(8), and <c>size</c>.</summary>
    public IReadOnlyDictionary<string, string> DriverOpts { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    /// <summary>Makes it a cluster volume, whose driver is a CSI plugin.</summary>
    public ClusterVolumeSpec? ClusterVolumeSpec { get; init; }
}

/// <summary>Response of <c>GET /volumes</c>.</summary>
public sealed record VolumeListReply
{
    public IReadOnlyList<Volume> Volumes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Warnings { get; init => field = value ?? []; } = [];
}

/// <summary>Response of <c>POST /volumes/prune</c>.</summary>
public sealed record VolumePruneReply
{
    public IReadOnlyList<string> VolumesDeleted { get; init => field = value ?? []; } = [];
    public long SpaceReclaimed { get; init; }
}
