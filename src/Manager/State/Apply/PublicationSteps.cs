using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Applies the leader's steps on cluster volumes. The state may have changed since a step was planned, so the rules that protect the data
/// are checked here: a step that would break one does nothing.
/// </summary>
internal static class PublicationSteps
{
    internal static void Record(Draft draft, RecordClusterVolume command)
    {
        if (draft.State.ClusterVolumes.TryGetValue(command.Id, out var volume))
            Put(draft, volume with { Info = volume.Info ?? command.Info, Error = command.Error });
    }

    internal static void Delete(Draft draft, DeleteClusterVolume command)
    {
        if (draft.State.ClusterVolumes.GetValueOrDefault(command.Id) is { PendingDelete: true, Publications.Count: 0 })
            draft.Remove(StoredKinds.ClusterVolumes, command.Id);
    }

    /// <summary>A volume that was removed after the scheduler chose it must not get a task.</summary>
    internal static bool MayAttach(Draft draft, TaskPlacement placement) => placement.ClusterVolumeIds is not { } ids
        || ids.All(id => draft.State.ClusterVolumes.GetValueOrDefault(id) is { PendingDelete: false });

    internal static IReadOnlyList<VolumeAttachment>? Attach(ServiceTask task, TaskPlacement placement) =>
        placement.ClusterVolumeIds is not [_, ..] ids ? null :
        [.. ids.Zip(ClusterMounts.In(task.Spec), (id, m) => new VolumeAttachment { Id = id, Source = m.Source ?? "", Target = m.Target })];

    internal static void Hold(Draft draft, HoldClusterVolume command)
    {
        if (draft.State.ClusterVolumes.TryGetValue(command.Id, out var volume)
            && ClusterVolumeRules.ActiveHolder(draft.Tasks, volume) is null
            && draft.Tasks.ByVolume.TryGetValue(new(command.Id, command.TaskId), out var task))
            Put(draft, volume with { Holder = new(task.Id, task.NodeId, task.ServiceId, task.Slot) });
    }

    internal static void Begin(Draft draft, BeginPublication command)
    {
        if (draft.State.ClusterVolumes.GetValueOrDefault(command.Id) is not { Info: not null, PendingDelete: false } volume
            || !draft.Nodes.ContainsKey(command.NodeId) || volume.PublicationOn(command.NodeId) is not null
            || (volume.IsForOneNode && volume.Publications.Count > 0))
            return;
        var begun = new Publication { NodeId = command.NodeId, Number = draft.Version.Index, PluginNodeId = command.PluginNodeId };
        Put(draft, volume with { Publications = [.. volume.Publications, begun] });
    }

    internal static void Advance(Draft draft, AdvancePublication command)
    {
        if (!draft.State.ClusterVolumes.TryGetValue(command.Id, out var volume) || volume.PublicationOn(command.NodeId) is not { } old
            || old.Number != command.Number || old.State != command.From || !IsAllowed(draft, command))
            return;
        var next = command.To is { } state
            ? old with { State = state, Context = command.Context ?? old.Context, Error = command.Error }
            : null;
        Put(draft, volume with
        {
            Publications = [.. volume.Publications.Select(p => p.NodeId == old.NodeId ? next : p).OfType<Publication>()],
        });
    }

    /// <summary>A node that may have mounted the volume has to unmount it, unless it was removed. No task may be left on it.</summary>
    private static bool IsAllowed(Draft draft, AdvancePublication command) => (command.From, command.To) switch
    {
        var (from, to) when from == to => true,
        (PublishState.PendingPublish, PublishState.Published or PublishState.PendingControllerUnpublish) => true,
        (PublishState.Published, PublishState.PendingNodeUnpublish) =>
            !draft.Tasks.UsersOf(command.Id).Any(task => task.NodeId == command.NodeId),
        (PublishState.Published, PublishState.PendingControllerUnpublish) => !draft.Nodes.ContainsKey(command.NodeId),
        (PublishState.PendingNodeUnpublish, PublishState.PendingControllerUnpublish) => true,
        (PublishState.PendingControllerUnpublish, null) => true,
        _ => false,
    };

    private static void Put(Draft draft, StoredClusterVolume volume) =>
        draft.Put(StoredKinds.ClusterVolumes, volume with { UpdatedAt = draft.At });
}
