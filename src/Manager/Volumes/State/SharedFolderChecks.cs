using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>Refuses a spec whose shared folder could not work.</summary>
internal static class SharedFolderChecks
{
    /// <param name="stored">The service's present spec. What it has already is not refused, so that the service can be updated.</param>
    /// <param name="mountsOf">Returns the mounts of a volume in all services, after the change.</param>
    internal static IEnumerable<string> Check(
        ClusterState state, ServiceSpec spec, ServiceSpec? stored, Func<string, IEnumerable<(ServiceSpec Service, Mount Mount)>> mountsOf)
    {
        var known = VolumeMounts.All(stored?.TaskTemplate ?? new()).Select(mount => (mount.Source, mount.IsSharedFolder)).ToHashSet();
        foreach (var mount in VolumeMounts.All(spec.TaskTemplate).Where(mount => !known.Contains((mount.Source, mount.IsSharedFolder))))
        {
            var name = mount.Source ?? "";
            if (!mount.IsSharedFolder && !SharedFolderRules.ListServices(state, name).Any())
                continue;
            if (mountsOf(name).FirstOrDefault(other => other.Mount.IsSharedFolder != mount.IsSharedFolder).Service is { } other)
            {
                var (with, without) = mount.IsSharedFolder ? (spec.Name, other.Name) : (other.Name, spec.Name);
                yield return $"volume {name} is a shared folder for {with}, but not for {without}: "
                    + "give \"data: shared\" to all of its mounts, or to none";
            }

            if (mount.IsSharedFolder && !state.Nodes.Values.Any(SharedFolderRules.HasProgram))
                yield return $"the shared folder {name} needs GlusterFS, which no node has: {SharedFolders.InstallAdvice}";
        }
    }
}
