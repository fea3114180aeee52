using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Stores a new cluster volume; the leader then has its plugin create it.</summary>
internal sealed record CreateClusterVolume(string Id, VolumeCreateRequest Request) : Command;

/// <summary>Changes a cluster volume's availability, if the volume is still at the given version.</summary>
internal sealed record UpdateClusterVolume(string Id, ulong Version, ClusterVolumeSpec Spec) : Command;

/// <summary>Has the plugin delete a cluster volume.</summary>
/// <param name="Force">The cluster only forgets the volume, and its data stays in the storage system.</param>
internal sealed record RemoveClusterVolume(string Id, bool Force) : Command;

/// <summary>The operator states that the nodes that are down no longer use the cluster volume.</summary>
internal sealed record ReleaseClusterVolume(string Id) : Command;

/// <summary>Records the result of a cluster volume's creation, or the failure of its deletion.</summary>
internal sealed record RecordClusterVolume(string Id, ClusterVolumeInfo? Info, string? Error) : LeaderCommand;

/// <summary>Forgets a removed cluster volume, which its plugin no longer has.</summary>
internal sealed record DeleteClusterVolume(string Id) : LeaderCommand;

/// <summary>Gives a cluster volume to a task, if the former holder has ended.</summary>
internal sealed record HoldClusterVolume(string Id, TaskId TaskId) : LeaderCommand;

/// <summary>Begins a cluster volume's publication on a node, if its scope allows one more.</summary>
internal sealed record BeginPublication(string Id, NodeId NodeId, string PluginNodeId) : LeaderCommand;

/// <summary>Moves a publication on, if it is still in the state <paramref name="From"/>.</summary>
/// <param name="To">Null ends the publication. The same state only records the error.</param>
internal sealed record AdvancePublication(string Id, NodeId NodeId, ulong Number, PublishState From, PublishState? To) : LeaderCommand
{
    public IReadOnlyDictionary<string, string>? Context { get; init; }
    public string? Error { get; init; }
}
