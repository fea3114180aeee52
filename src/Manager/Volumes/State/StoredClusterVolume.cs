using System.Text.Json.Serialization;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>A volume of a CSI plugin. The record of each step is written before the step, so a new leader repeats what is open.</summary>
internal sealed record StoredClusterVolume
{
    public required string Id { get; init; }

    /// <summary>Changes only with a client's request, so that the cluster's own steps do not make an update fail.</summary>
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }

    /// <summary>With its defaults filled in.</summary>
    public required VolumeCreateRequest Request { get; init; }

    /// <summary>Null until the plugin has created the volume.</summary>
    public ClusterVolumeInfo? Info { get; init; }

    /// <summary>At most one for each node, and at most one in all if the volume <see cref="IsForOneNode"/>.</summary>
    public IReadOnlyList<Publication> Publications { get; init => field = value ?? []; } = [];

    /// <summary>The newest task that was given the volume for itself, or as its one writer. It stays here after its end.</summary>
    public ClusterVolumeHolder? Holder { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool PendingDelete { get; init; }

    /// <summary>The reason why the volume's creation or deletion failed last.</summary>
    public string? Error { get; init; }

    internal string Name => Request.Name;
    internal ClusterVolumeSpec Spec => Request.ClusterVolumeSpec ?? new();
    internal VolumeAccessMode Access => Spec.AccessMode ?? new();
    internal bool IsForOneNode => Access is { Scope: VolumeScope.OneNode } or { Sharing: VolumeSharing.None };

    internal Publication? PublicationOn(NodeId node) => Publications.FirstOrDefault(publication => publication.NodeId == node);

    /// <summary>Whether a task has to be the <see cref="Holder"/> to mount the volume.</summary>
    internal bool NeedsHolder(bool writes) => Access.Sharing == VolumeSharing.None || (writes && Access.Sharing == VolumeSharing.OneWriter);
}

/// <summary>A cluster volume's use on one node, from before the controller attaches it until after it has detached it.</summary>
internal sealed record Publication
{
    public required NodeId NodeId { get; init; }

    /// <summary>The index of the entry that began it. A step for an earlier publication on the same node has no effect.</summary>
    public ulong Number { get; init; }

    /// <summary>The plugin's name for the node, which is still needed after the node has been removed.</summary>
    public string PluginNodeId { get => field ?? ""; init; } = "";
    public PublishState State { get; init; }
    public IReadOnlyDictionary<string, string>? Context { get; init; }

    /// <summary>The reason why the step of this state failed last.</summary>
    public string? Error { get; init; }
}

/// <summary>The one task that may use a cluster volume, or write to it, and that task's slot.</summary>
internal sealed record ClusterVolumeHolder(TaskId TaskId, NodeId NodeId, ServiceId ServiceId, int Slot)
{
    internal SlotId SlotId => Slot > 0 ? new(Slot) : new(0, NodeId);

    internal bool HasSlotOf(ServiceTask task) => task.ServiceId == ServiceId && SlotId.For(task) == SlotId;
}
