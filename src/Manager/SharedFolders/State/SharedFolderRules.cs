using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Manager.SharedFolders.State;

/// <summary>The facts about shared folders that the plans of volumes, slots and problems have in common.</summary>
internal static class SharedFolderRules
{
    /// <summary>The services whose present spec mounts the volume as a shared folder.</summary>
    internal static IEnumerable<Service> ListServices(ClusterState state, string volume) =>
        state.ServiceIndex.References.Mounting(volume).Select(use => state.Services[use.Service])
            .Where(service => SharedFolderMounts.FindMount(service.Spec.TaskTemplate, volume) is not null);

    /// <summary>The tasks of the services that mount the volume as a shared folder, also those that have ended.</summary>
    internal static IEnumerable<ServiceTask> ListTasks(ClusterState state, string volume, IEnumerable<ServiceId> services) =>
        services.SelectMany(state.Tasks.OfService).Where(task => SharedFolderMounts.FindMount(task.Spec, volume) is not null);

    /// <summary>The live tasks that may write the volume as a shared folder, on any node.</summary>
    internal static IEnumerable<ServiceTask> ListWriters(ClusterState state, OwnedVolume volume) =>
        ListTasks(state, volume.Name, volume.Share?.Services ?? [])
            .Where(task => task.IsLive)
            .Where(task => SharedFolderMounts.Mounts(task.Spec).Any(mount => mount.Source == volume.Name && !mount.ReadOnly));

    /// <summary>The records of the task's shared folders, as far as they exist.</summary>
    internal static IEnumerable<OwnedVolume> MountedBy(ClusterState state, ServiceTask task) => SharedFolderMounts.AreMountedBy(task.Spec)
        ? SharedFolderMounts.Names(task.Spec).Select(state.Volumes.GetValueOrDefault).OfType<OwnedVolume>()
        : [];

    /// <summary>The node may have the data if one of the services may run there, so a constraint holds for the files too.</summary>
    internal static bool MayServe(ClusterState state, string volume, Node node)
    {
        var templates = ListServices(state, volume).Select(service => service.Spec.TaskTemplate).ToList();
        return HasServer(node) && (templates.Count == 0 || templates.Exists(template => NodeFit.Allows(node, template)));
    }

    internal static bool HasProgram(Node node) => node.Description is { HasGlusterFs: true };

    internal static bool HasServer(Node node) => node.Description is { HasGlusterFs: true, LacksGlusterServer: null };

    /// <summary>Whether the primary has the data in place, with the files of the task's version.</summary>
    internal static bool IsReadyFor(ClusterState state, ServiceTask task, string name) =>
        state.Volumes.GetValueOrDefault(name) is { Share: { } share, Reset: null } volume && share.Services.Contains(task.ServiceId)
        && volume.HasLivePrimary(state) && !VolumeFilesPlan.Holds(state, volume, task);

    internal static bool AreReadyFor(ClusterState state, ServiceTask task) =>
        !SharedFolderMounts.AreMountedBy(task.Spec) || SharedFolderMounts.Names(task.Spec).All(name => IsReadyFor(state, task, name));

    /// <summary>No task stops for a reset. The server does, and the primary has to confirm that before another node begins.</summary>
    internal static bool MayServeWrites(OwnedVolume volume) =>
        volume is { Share: not null, IsActive: true, Reset: not null, Status.IsServerStopped: false };
}
