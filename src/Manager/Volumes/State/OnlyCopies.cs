using System.Diagnostics;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Decides whether an act would drop the only copy of some data. Nodes ask through <see cref="OnlyCopiesRpc"/>.</summary>
public static class OnlyCopies
{
    public static OnlyCopyList DroppedBy(ClusterState state, NodeId node, OnlyCopyQuery query)
    {
        var records = state.VolumeIndex.OnNode(node).Select(name => state.Volumes[name]);
        var following = records.Where(volume => volume.Follows(state));
        var volumes = query.Act switch
        {
            DataAct.Remove => following.SelectMany(volume => LostWith(state, volume, node)),

            // The host keeps its disk, so only the data that services would go on without counts.
            DataAct.Leave => following.WithDataOrPath().Where(volume => IsNeededOn(state, volume, node))
                .Select(volume => volume.NodePath ?? volume.Name),
            DataAct.Prune when query.IsByName => MountedVolumeNames.ListUses(state, node, query.Volumes).Select(use => use.Volume),
            DataAct.Prune => MountedVolumeNames.Select(state, node, query.Volumes),
            _ => throw new UnreachableException(),
        };
        var images = query.Act == DataAct.Prune ? [] : ImageHolders.OnlyOn(state, node);
        var named = images.Select(image => ImageNames.FindStack(state, image) is { } stack ? OnlyCopyText.FilesPrefix + stack : image)
            .Distinct(StringComparer.Ordinal);
        return new() { Volumes = [.. volumes.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)], Images = [.. named] };
    }

    /// <summary>The volumes that a replacement of the task on another node would find empty, even after a move of its owned ones.</summary>
    internal static IReadOnlyList<string> LeftBehindBy(ClusterState state, ServiceTask task)
    {
        var movable = TaskVolumes.Used(state, task).Where(volume => volume.Primary == task.NodeId);
        var sources = SlotVolumes.For(task).Where(m => movable.Any(volume => volume.Name == m.Name)).Select(m => m.Mount.Source!);
        var named = LocalVolumes.Names(task.Spec).Except(sources, StringComparer.Ordinal);
        return HasAnonymousVolume(state, task) ? [.. named, "anonymous"] : [.. named];
    }

    /// <summary>The volumes and the path whose data the removal of the node takes out of the cluster.</summary>
    internal static IEnumerable<string> LostWith(ClusterState state, OwnedVolume volume, NodeId node)
    {
        if (volume.IsPlacementGroup)
            return volume.Primary == node && volume.NodePath is { } path ? [path] : [];
        var beginsAgain = volume.Primary == node && UnwrittenVolumeRules.BeginsAgain(state, volume);
        return volume.OnlyOn(node).Where(name => !beginsAgain || name != volume.Name);
    }

    /// <summary>A primary that leaves hands the volume to a standby that is ready, with all writes.</summary>
    private static bool IsNeededOn(ClusterState state, OwnedVolume volume, NodeId node) =>
        volume.Primary == node && volume.Services.Any(id => state.Services.GetValueOrDefault(id) is { PendingDelete: false })
        && !volume.Standbys.Any(standby =>
            volume.CopyOn(standby) is not null && state.Nodes.GetValueOrDefault(standby) is { } other && NodeFit.TakesVolumes(other));

    private static bool HasAnonymousVolume(ClusterState state, ServiceTask task) =>
        VolumeMounts.All(task.Spec).Any(mount => mount is { Source: null or "", ReadOnly: false } && VolumeDrivers.PluginOf(mount) is null
            && mount.VolumeOptions?.DriverConfig is not { Options.Count: > 0 })
        || (state.Nodes.GetValueOrDefault(task.NodeId)?.Description?.Volumes?.AnonymousUsers ?? [])
            .Contains(task.ServiceId.Value, StringComparer.Ordinal);
}
