using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.Dispatch;

/// <summary>Decides what a node is sent of the cluster volumes, and what its reports on them change.</summary>
internal static class ClusterVolumeFeedPlan
{
    private const int MaxErrorLength = 1024;

    /// <summary>The nodes whose table may differ between the two states.</summary>
    internal static IEnumerable<NodeId> Concerned(ClusterState before, ClusterState after) =>
        ClusterVolumeRules.ChangedBetween(before, after).Distinct(StringComparer.Ordinal)
            .SelectMany(id => NodesOf(before, id).Concat(NodesOf(after, id)));

    internal static ClusterVolumeTable TableFor(ClusterState state, NodeId node) => new()
    {
        Volumes = state.ClusterVolumes.Count == 0 ? [] :
        [
            .. ClusterVolumeRules.OnNode(state, node).OrderBy(volume => volume.Id, StringComparer.Ordinal)
                .Select(volume => Assign(state, volume, node)),
        ],
    };

    /// <summary>The steps for a node's reports. A node can report only on its own publications.</summary>
    internal static IReadOnlyList<Command> Steps(ClusterState state, TaskStatusReport report, DateTimeOffset now) =>
    [
        .. from one in report.Unpublished
           let publication = state.ClusterVolumes.GetValueOrDefault(one.VolumeId)?.PublicationOn(report.NodeId)
           let error = one.Error?[..Math.Min(one.Error.Length, MaxErrorLength)]
           where publication is { State: PublishState.PendingNodeUnpublish } && publication.Number == one.Publication
               && (error is null || error != publication.Error)
           select new AdvancePublication(
               one.VolumeId, report.NodeId, one.Publication, PublishState.PendingNodeUnpublish,
               error is null ? PublishState.PendingControllerUnpublish : PublishState.PendingNodeUnpublish) { At = now, Error = error },
    ];

    private static IEnumerable<NodeId> NodesOf(ClusterState state, string id) => state.Tasks.UsersOf(id).Select(task => task.NodeId)
        .Concat(state.ClusterVolumes.GetValueOrDefault(id)?.Publications.Select(publication => publication.NodeId) ?? []);

    /// <summary>Only a node that may mount the volume gets its secrets.</summary>
    private static ClusterVolumeAssignment Assign(ClusterState state, StoredClusterVolume volume, NodeId node)
    {
        var own = volume.PublicationOn(node);
        var isPublished = own?.State == PublishState.Published;
        var tasks = state.Tasks.UsersOf(volume.Id).Where(task => task.NodeId == node)
            .ToLookup(task => isPublished && ClusterVolumeRules.MayUse(volume, task));
        return new()
        {
            Volume = isPublished
                ? ClusterVolumeRules.ForPlugin(state, volume)
                : new() { Id = volume.Id, Name = volume.Name, Driver = volume.Request.Driver, Info = volume.Info },
            Status = own is null ? null : new() { NodeId = node, State = own.State, PublishContext = own.Context! },
            Publication = own?.Number ?? 0,
            Admitted = [.. tasks[true].Select(task => task.Id)],
            WaitReason = tasks[false].FirstOrDefault() is { } waiting ? WaitReason(state, volume, waiting) : null,
        };
    }

    /// <summary>Null while the volume is on its way and nothing is wrong.</summary>
    private static string? WaitReason(ClusterState state, StoredClusterVolume volume, ServiceTask task)
    {
        var mustWaitForHolder = !ClusterVolumeRules.MayUse(volume, task);
        var awaited = volume.Publications
            .Where(p => p.NodeId == task.NodeId || volume.IsForOneNode || (mustWaitForHolder && p.NodeId == volume.Holder?.NodeId));
        if (awaited.Select(p => ClusterVolumeRules.DescribeProblem(state, volume, p)).OfType<string>().FirstOrDefault() is { } problem)
            return problem;
        if (ClusterVolumeRules.PluginOn(state.Nodes.GetValueOrDefault(task.NodeId), volume) is null)
            return $"cluster volume {volume.Name} needs the CSI plugin {volume.Request.Driver}, which this node no longer reports";
        return mustWaitForHolder && ClusterVolumeRules.ActiveHolder(state.Tasks, volume) is { } holder
            && ClusterVolumeRules.StaysBeside(holder, task)
            ? $"cluster volume {volume.Name} is in use by task {ClusterVolumeRules.NameOf(holder)}"
            : null;
    }
}
