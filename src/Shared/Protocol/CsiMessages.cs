using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Protocol;

/// <summary>A cluster volume as the calls of its plugin need it.</summary>
public sealed record CsiVolume
{
    private static readonly IReadOnlyDictionary<string, string> None = FrozenDictionary<string, string>.Empty;

    [JsonPropertyName("ID")] public required string Id { get; init; }
    public required string Name { get; init; }
    public required string Driver { get; init; }
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? None; } = None;
    public ClusterVolumeSpec Spec { get => field ?? new(); init; } = new();
    public ClusterVolumeInfo? Info { get; init; }

    /// <summary>The data of its secrets by their keys. Keep them in memory only.</summary>
    public IReadOnlyDictionary<string, string> Secrets { get; init => field = value ?? None; } = None;

    /// <summary>Without its secrets.</summary>
    public override string ToString() => $"{Name} ({Id})";
}

/// <summary>All cluster volumes that are published on a node, or that one of its tasks waits for.</summary>
public sealed record ClusterVolumeTable
{
    public IReadOnlyList<ClusterVolumeAssignment> Volumes { get; init => field = value ?? []; } = [];
}

/// <summary>A cluster volume as one node needs it.</summary>
public sealed record ClusterVolumeAssignment
{
    public required CsiVolume Volume { get; init; }

    /// <summary>Null while the volume is not published on the node.</summary>
    public VolumePublishStatus? Status { get; init; }

    /// <summary>Tells this publication from earlier and later ones on the same node.</summary>
    public ulong Publication { get; init; }

    /// <summary>The node's tasks that may mount the volume now.</summary>
    public IReadOnlyList<TaskId> Admitted { get; init => field = value ?? []; } = [];

    /// <summary>The reason why the node's other tasks wait for the volume.</summary>
    public string? WaitReason { get; init; }
}

/// <summary>A node's response to a publication in the state <see cref="PublishState.PendingNodeUnpublish"/>.</summary>
public sealed record UnpublishReport
{
    [JsonPropertyName("VolumeID")] public required string VolumeId { get; init; }
    public ulong Publication { get; init; }

    /// <summary>Null: nothing of the volume is mounted on the node any more.</summary>
    public string? Error { get; init; }
}
