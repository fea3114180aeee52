using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.SharedFolders.Changes;

/// <summary>Warns of a changed service's volume that only some of its services mount as a shared folder.</summary>
internal static class PartlySharedPlan
{
    internal static IEnumerable<MountFinding> List(ClusterState before, ClusterState after) =>
        from name in ListChanged(before, after).SelectMany(ListMounts).Select(mount => mount.Source ?? "").Distinct(StringComparer.Ordinal)
        let sharing = SharedFolderRules.ListServices(after, name).ToList()
        where sharing.Count > 0
        let plain = ListPlain(after, name).ToList()
        where plain.Count > 0
        select MountFinding.Warning($"volume {name} is a shared folder for {Names(sharing)}, but not for {Names(plain)}. A task without "
            + $"the key has the files only on the volume's node, and does not see the locks of the others: {SharedFolderChecks.Advice}");

    private static IEnumerable<Service> ListChanged(ClusterState before, ClusterState after) =>
        after.Services.ChangesSince(before.Services).Select(change => change.After).OfType<Service>().Where(Stays);

    /// <summary>The index lacks the plain volumes of global services.</summary>
    private static IEnumerable<Service> ListPlain(ClusterState state, string name) =>
        state.ServiceIndex.References.Mounting(name).Select(use => use.Service).Union(state.ServiceIndex.Global.Keys)
            .Select(id => state.Services[id])
            .Where(service => Stays(service) && ListMounts(service).Any(mount => mount.Source == name && !mount.IsSharedFolder));

    private static bool Stays(Service service) => service is { PendingDelete: false, IsPruned: false };

    private static IEnumerable<Mount> ListMounts(Service service) => VolumeMounts.All(service.Spec.TaskTemplate);

    private static string Names(List<Service> services) => OnlyCopyText.Join(services.ConvertAll(service => service.Spec.Name));
}
