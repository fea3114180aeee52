using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The owned volumes of a task. A task without such volumes costs one comparison.</summary>
internal static class TaskVolumes
{
    /// <summary>The volumes that the task mounts, and of which its slot is a user.</summary>
    internal static IEnumerable<OwnedVolume> Used(ClusterState state, ServiceTask task) =>
        state.Volumes.Count > 0 && SlotVolumes.AreMountedBy(task) ? FindUsed(state, task) : [];

    /// <summary>The volumes of a template that the slot uses or claims.</summary>
    internal static IEnumerable<SlotVolume> Owned(ClusterState state, Service service, TaskSpec template, int slot) =>
        SlotVolumes.For(service, template, slot)
            .Where(mounted =>
                state.VolumeIndex.IsUsedBy(mounted.Name, service.Id, slot) || VolumeClaims.IsClaimed(state, service, mounted));

    /// <summary>A task with this template can write to storage that outlives it, and that may not bear a second writer.</summary>
    internal static bool WritesStorage(TaskSpec template) => template.ContainerSpec?.Mounts is { Count: > 0 } mounts
        && mounts.Any(static mount => DataServices.IsWritable(mount) && !mount.IsSharedFolder);

    /// <summary>The volumes that get a record when the task is placed.</summary>
    internal static IEnumerable<SlotVolume> Unrecorded(ClusterState state, ServiceTask task) =>
        SlotVolumes.For(task).Where(mounted => VolumeClaims.Decide(state, task, mounted) == VolumeClaim.Create);

    /// <summary>The task's node has its volumes, with the files of its version.</summary>
    internal static bool AreInPlace(ClusterState state, ServiceTask task) => Used(state, task).All(volume =>
    {
        if (volume.PinsTasks(state) && !volume.IsMountableOn(task.NodeId))
            return false;
        return volume.Primary != task.NodeId || !VolumeFilesPlan.Holds(state, volume, task);
    }) && SharedFolderRules.AreReadyFor(state, task);

    /// <summary>The task is the first of its service among the <see cref="VolumeFiles.Detached"/> ones of a volume.</summary>
    internal static bool IsNextDetached(ClusterState state, ServiceTask task) =>
        Used(state, task).Concat(SharedFolderRules.MountedBy(state, task)).Any(volume =>
            volume.Files?.Detached.FirstOrDefault(id => state.Tasks.Find(id)?.ServiceId == task.ServiceId) == task.Id);

    /// <summary>Two tasks of a slot may mount the volume at once: the service's present spec says so, or there is no data.</summary>
    internal static bool AllowsTwoWriters(ClusterState state, Service service, SlotVolume mounted) =>
        VolumeMounts.All(service.Spec.TaskTemplate).Any(mount => mount.Source == mounted.Mount.Source && PathMounts.IsShared(mount))
        || state.Volumes.GetValueOrDefault(mounted.Name) is { IsUnwritten: true };

    /// <summary>A path with data that pins the service to its node, and that two of its tasks must not write at once.</summary>
    internal static string? FindExclusivePath(ClusterState state, Service service)
    {
        var group = PlacementGroup.FindPinned(service.Spec.TaskTemplate);
        if (group is not { HasSharedPaths: false })
            return null;
        if (state.Volumes.GetValueOrDefault(group.Name) is not { } pin)
            return null;
        return NodePaths.Written(service.Spec.TaskTemplate).Except(NodePaths.ListLocal(service.Spec.Labels), StringComparer.Ordinal)
            .FirstOrDefault(path => path != pin.NodePath || !pin.IsUnwritten);
    }

    /// <summary>The task has to leave its node, or to end, because of a volume.</summary>
    internal static bool MustFollow(ClusterState state, ServiceTask task) =>
        state.Volumes.Count > 0 && task.OccupiesNode && SlotVolumes.AreMountedBy(task) && IsDisplaced(state, task);

    /// <summary>A volume of the task has failed over from its node, so the task is frozen or has ended.</summary>
    internal static bool IsFenced(ClusterState state, ServiceTask task) =>
        Used(state, task).Any(volume => volume.HasFailedOverFrom(task.NodeId));

    /// <summary>A task that <see cref="MustFollow"/> goes on for now: its data is being copied ahead.</summary>
    internal static bool RunsDuringCopy(ClusterState state, ServiceTask task) => task.DesiredState == TaskState.Running
        && Used(state, task).Where(volume => volume.PinsTasks(state))
            .All(volume => volume.Primary == task.NodeId && volume is { Reset: null, Move: not { IsStopping: true } });

    /// <summary>During a move, the task restarts on its data's node, even a drained one. Returns that node, or null.</summary>
    internal static NodeId? FindRestartNode(ClusterState state, ServiceTask task) =>
        Used(state, task).FirstOrDefault(volume => volume.Move is { IsRestart: true, IsCancelled: false })?.Primary;

    /// <summary>Whether a task that <see cref="MustFollow"/> gets a successor. An operator's request does not count as a restart.</summary>
    internal static bool IsReplaced(ClusterState state, ServiceTask task) => RestartRule.MayMove(state, task) || !task.MayRun
        || (task.JobIteration is null && Used(state, task).Any(volume => volume is { Reset: not null } or { Move.IsRequested: true }));

    /// <summary>The live tasks of the slot that can take the place of one that <see cref="MustFollow"/>.</summary>
    internal static IEnumerable<ServiceTask> Successors(ClusterState state, ServiceTask task) =>
        state.Tasks.InSlot(task.ServiceId, SlotId.For(task))
            .Where(other => other.IsLive && !other.Status.State.IsTerminal() && !MustFollow(state, other));

    private static bool IsDisplaced(ClusterState state, ServiceTask task) =>
        FindUsed(state, task).Any(volume => volume.PinsTasks(state) && (volume.Reset is not null || volume.TargetNode != task.NodeId));

    private static IEnumerable<OwnedVolume> FindUsed(ClusterState state, ServiceTask task) => SlotVolumes.For(task)
        .Where(mounted => state.VolumeIndex.IsUsedBy(mounted.Name, task.ServiceId, task.Slot))
        .Select(mounted => state.Volumes[mounted.Name]);
}
