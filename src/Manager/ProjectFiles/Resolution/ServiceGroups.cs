using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>Finds the services that run on one node because they share something.</summary>
internal static class ServiceGroups
{
    /// <summary>The groups of the services that a chain of common keys connects.</summary>
    public static List<List<ServiceSpec>> Connect(IEnumerable<ServiceSpec> services, Func<ServiceSpec, IEnumerable<string>> keysOf)
    {
        var groups = new List<(List<ServiceSpec> Members, HashSet<string> Keys)>();
        foreach (var service in services)
        {
            var keys = keysOf(service).ToHashSet(StringComparer.Ordinal);
            var joined = groups.FindAll(group => group.Keys.Overlaps(keys));
            groups.RemoveAll(joined.Contains);
            keys.UnionWith(joined.SelectMany(group => group.Keys));
            groups.Add(([.. joined.SelectMany(group => group.Members), service], keys));
        }

        return groups.ConvertAll(group => group.Members);
    }

    /// <summary>The volumes that keep a service on one node with their other users.</summary>
    public static IEnumerable<string> VolumesOf(ServiceSpec service) => service.Mode.IsGlobal
        ? []
        : MountEdits.MountsOf(service).Where(mount => VolumeMounts.IsOwnable(mount) && !mount.IsSharedFolder)
            .Select(mount => VolumeMounts.Key(service.Name, mount));
}
