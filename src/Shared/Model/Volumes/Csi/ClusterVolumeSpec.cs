using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Volumes.Csi;

/// <summary>The number of nodes that may use a cluster volume at one time.</summary>
[JsonNames]
public enum VolumeScope
{
    [JsonStringEnumMemberName("single")] OneNode,
    [JsonStringEnumMemberName("multi")] ManyNodes,
}

/// <summary>The tasks that may use a cluster volume at one time.</summary>
[JsonNames]
public enum VolumeSharing
{
    [JsonStringEnumMemberName("none")] None,
    [JsonStringEnumMemberName("readonly")] ReadOnly,
    [JsonStringEnumMemberName("onewriter")] OneWriter,
    [JsonStringEnumMemberName("all")] All,
}

/// <summary>The operator's setting for whether a cluster volume takes new tasks, only keeps its tasks, or has them stopped.</summary>
[JsonNames]
public enum VolumeAvailability
{
    [JsonStringEnumMemberName("active")] Active,
    [JsonStringEnumMemberName("pause")] Pause,
    [JsonStringEnumMemberName("drain")] Drain,
}

/// <summary>The settings of a volume that a CSI plugin provides to the whole cluster. Only its availability can change.</summary>
public sealed record ClusterVolumeSpec
{
    /// <summary>A mount of <c>group:NAME</c> takes any volume of the group.</summary>
    public string Group { get => field ?? ""; init; } = "";
    public VolumeAccessMode? AccessMode { get; init; }
    public AccessibilityRequirements? AccessibilityRequirements { get; init; }
    public VolumeCapacityRange? CapacityRange { get; init; }
    public IReadOnlyList<ClusterVolumeSecret> Secrets { get; init => field = value ?? []; } = [];

    /// <summary>Null in a request: active for a new volume, else unchanged.</summary>
    public VolumeAvailability? Availability { get; init; }
}

/// <summary>The way in which tasks use a cluster volume: as a file system, which is the default, or as a block device.</summary>
public sealed record VolumeAccessMode
{
    public VolumeScope Scope { get; init; }
    public VolumeSharing Sharing { get; init; }
    public FileSystemAccess? MountVolume { get; init; }
    public EmptyObject? BlockVolume { get; init; }
}

/// <summary>The file system that a plugin mounts for a cluster volume.</summary>
public sealed record FileSystemAccess
{
    public string FsType { get => field ?? ""; init; } = "";
    public IReadOnlyList<string> MountFlags { get; init => field = value ?? []; } = [];
}

/// <summary>The topologies from which a new cluster volume has to be accessible, and those that its plugin is to try first.</summary>
public sealed record AccessibilityRequirements
{
    public IReadOnlyList<VolumeTopology> Requisite { get; init => field = value ?? []; } = [];
    public IReadOnlyList<VolumeTopology> Preferred { get; init => field = value ?? []; } = [];
}

/// <summary>A part of the infrastructure in a plugin's own terms, such as a region and a zone.</summary>
public sealed record VolumeTopology
{
    public IReadOnlyDictionary<string, string> Segments { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>The bounds of a new cluster volume's size; zero leaves a bound to the plugin.</summary>
public sealed record VolumeCapacityRange
{
    public long RequiredBytes { get; init; }
    public long LimitBytes { get; init; }
}

/// <summary>A secret of the cluster whose data the plugin receives under a key.</summary>
public sealed record ClusterVolumeSecret
{
    public string Key { get => field ?? ""; init; } = "";

    /// <summary>A name or an id in a request. The name is stored, so that the plugin gets the secret's newest data.</summary>
    public string Secret { get => field ?? ""; init; } = "";
}

/// <summary>Body of <c>PUT /volumes/{name}</c>.</summary>
public sealed record VolumeUpdateRequest
{
    public ClusterVolumeSpec? Spec { get; init; }
}
