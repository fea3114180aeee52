using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Finds the node on which a slot of a replicated service or job has its local volumes.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
internal static class LocalVolumes
{
    /// <summary>Types of the local driver whose data is on a server, or does not outlive its container.</summary>
    private static readonly string[] NotStoredHere = ["nfs", "nfs4", "cifs", "smb3", "ceph", "glusterfs", "lustre", "tmpfs"];

    /// <summary>The names of the task's volumes whose data stays on its node, for the slot's next task to use.</summary>
    internal static IEnumerable<string> Names(TaskSpec spec) => (spec.ContainerSpec?.Mounts ?? []).Where(IsLocal).Select(m => m.Source!);

    /// <summary>Whether the task's node may depend on where its slot has left data: in a volume, or in a path of the node.</summary>
    internal static bool MayPin(TaskSpec spec) =>
        spec.ContainerSpec?.Mounts is { Count: > 0 } mounts && (mounts.Any(IsLocal) || AppliedPaths.ListWritten(spec).Any());

    /// <summary>The node on which the slot has last run with one of these paths writable, and that path.</summary>
    internal static (NodeId Node, string Path)? FindWrittenPath(IEnumerable<string> paths, IEnumerable<ServiceTask> tasks) => (
        from task in tasks.Where(HasRun).OrderByDescending(t => t.CreatedAt).ThenByDescending(t => t.Id)
        from path in NodePaths.Written(task.Spec).Intersect(paths, StringComparer.Ordinal)
        select ((NodeId, string)?)(task.NodeId, path)).FirstOrDefault();

    /// <summary>
    /// The locations where the slot has used local volumes, the most reliable first: those of tasks that ran, newest first; the one that
    /// the service remembers; those of tasks that had a container, which may have written data before it failed or became healthy.
    /// </summary>
    /// <param name="tasks">The tasks of the slot.</param>
    /// <returns>Each location with the task that it is known from, if any.</returns>
    internal static IEnumerable<(VolumeLocation Location, TaskId? Task)> Locations(
        Service service, int slot, IEnumerable<ServiceTask> tasks)
    {
        var users = tasks.Where(t => Names(t.Spec).Any()).OrderByDescending(t => t.CreatedAt).ThenByDescending(t => t.Id).ToList();
        return users.Where(HasRun).Select(Locate)
            .Concat(service.VolumeLocations.Where(l => l.Slot == slot).Select(l => (l, (TaskId?)null)))
            .Concat(users.Where(t => t.Status is { State: not TaskState.Rejected, ContainerStatus: not null }).Select(Locate));
    }

    private static bool HasRun(ServiceTask task) => task.RunningSince is not null || task.Status.State == TaskState.Complete;

    private static (VolumeLocation, TaskId?) Locate(ServiceTask task) =>
        (new() { Slot = task.Slot, NodeId = task.NodeId, Volumes = [.. Names(task.Spec)] }, task.Id);

    /// <summary>A name with the task's id in it names a new volume for every task.</summary>
    private static bool IsLocal(Mount mount) => mount is { Type: "volume", Source.Length: > 0 } && VolumeDrivers.PluginOf(mount) is null
        && !mount.IsSharedFolder
        && !NotStoredHere.Contains(mount.VolumeOptions?.DriverConfig?.Options.GetValueOrDefault("type"), StringComparer.Ordinal)
        && !mount.Source.Contains(".Task.ID", StringComparison.Ordinal) && !mount.Source.Contains(".Task.Name", StringComparison.Ordinal);
}
