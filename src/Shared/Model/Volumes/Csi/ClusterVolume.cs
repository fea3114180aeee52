using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Volumes.Csi;

/// <summary>The stage of a cluster volume on one node. It only moves forward, and then the publication is deleted.</summary>
[JsonNames]
public enum PublishState
{
    /// <summary>The controller is to attach the volume to the node, and may have done so.</summary>
    [JsonStringEnumMemberName("pending-publish")] PendingPublish,

    /// <summary>The node may mount it.</summary>
    [JsonStringEnumMemberName("published")] Published,

    /// <summary>The node is to unmount it, and to confirm that.</summary>
    [JsonStringEnumMemberName("pending-node-unpublish")] PendingNodeUnpublish,

    /// <summary>The controller is to detach it from the node.</summary>
    [JsonStringEnumMemberName("pending-controller-unpublish")] PendingControllerUnpublish,
}

/// <summary>The part of a volume that only a cluster volume has, as the API shows it.</summary>
public sealed record ClusterVolume
{
    [JsonPropertyName("ID")] public required string Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public ClusterVolumeSpec Spec { get => field ?? new(); init; } = new();

    /// <summary>Null until the plugin has created the volume.</summary>
    public ClusterVolumeInfo? Info { get; init; }
    public IReadOnlyList<VolumePublishStatus> PublishStatus { get; init => field = value ?? []; } = [];

    /// <summary>The volume was removed, and stays until its plugin has deleted it. Not in Docker's API.</summary>
    public bool PendingDelete { get; init; }

    /// <summary>The reason why the volume's next step does not succeed. Not in Docker's API.</summary>
    public string? Error { get; init; }
}

/// <summary>A plugin's description of a volume that it has created.</summary>
public sealed record ClusterVolumeInfo
{
    /// <summary>Zero: not known.</summary>
    public long CapacityBytes { get; init; }
    public IReadOnlyDictionary<string, string> VolumeContext { get; init => field = value ?? Empty.Map; } = Empty.Map;
    [JsonPropertyName("VolumeID")] public string VolumeId { get => field ?? ""; init; } = "";

    /// <summary>A node has to be in one of them; empty: every node can use the volume.</summary>
    public IReadOnlyList<VolumeTopology> AccessibleTopology { get; init => field = value ?? []; } = [];
}

/// <summary>A cluster volume's state on one node, as the API shows it.</summary>
public sealed record VolumePublishStatus
{
    [JsonPropertyName("NodeID")] public NodeId NodeId { get; init; }
    public PublishState State { get; init; }
    public IReadOnlyDictionary<string, string> PublishContext { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>A CSI plugin that can mount volumes on a node, as part of the node's description.</summary>
public sealed record NodeCsiInfo
{
    public string PluginName { get => field ?? ""; init; } = "";

    /// <summary>The plugin's own name for the node.</summary>
    [JsonPropertyName("NodeID")] public string NodeId { get => field ?? ""; init; } = "";

    /// <summary>Zero: no limit.</summary>
    public long MaxVolumesPerNode { get; init; }
    public VolumeTopology? AccessibleTopology { get; init; }
}

/// <summary>The cluster volume that the scheduler chose for one of a task's mounts.</summary>
public sealed record VolumeAttachment
{
    [JsonPropertyName("ID")] public string Id { get => field ?? ""; init; } = "";
    public string Source { get => field ?? ""; init; } = "";
    public string Target { get => field ?? ""; init; } = "";
}
