using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.SharedFolders.State;

/// <summary>
/// Refuses a spec whose shared folder could not work. Services of different stacks can get or lose the key only one after another, so a
/// mount that exists has to agree only with those of its own change.
/// </summary>
/// <param name="mountsOf">Returns the mounts of a volume in all services, after the change.</param>
internal sealed class SharedFolderChecks(
    ClusterState state, StackSpec change, Func<string, IEnumerable<(ServiceSpec Service, Mount Mount)>> mountsOf)
{
    internal const string Advice = "give \"data: shared\" to all of its mounts, or to none";

    /// <param name="stored">The service's present spec. What it has already is not refused, so that the service can be updated.</param>
    internal IEnumerable<string> Check(ServiceSpec spec, ServiceSpec? stored)
    {
        var known = VolumeMounts.All(stored?.TaskTemplate ?? new()).ToLookup(mount => mount.Source, mount => mount.IsSharedFolder);
        foreach (var mount in VolumeMounts.All(spec.TaskTemplate).Where(mount => !known[mount.Source].Contains(mount.IsSharedFolder)))
        {
            var name = mount.Source ?? "";
            if (!mount.IsSharedFolder && !SharedFolderRules.ListServices(state, name).Any())
                continue;
            var differing = mountsOf(name).Where(other => other.Mount.IsSharedFolder != mount.IsSharedFolder).Select(use => use.Service);
            if (differing.FirstOrDefault(other => !known.Contains(name) || IsInChange(other)) is { } other)
            {
                var (with, without) = mount.IsSharedFolder ? (spec.Name, other.Name) : (other.Name, spec.Name);
                yield return $"volume {name} is a shared folder for {with}, but not for {without}: {Advice}";
            }

            if (mount.IsSharedFolder && !state.Nodes.Values.Any(SharedFolderRules.HasServer))
                yield return $"the shared folder {name} needs the server of GlusterFS, which no node has: {SharedFolderMounts.InstallAdvice}";
        }
    }

    private bool IsInChange(ServiceSpec spec) => change.Services.Any(changed => changed.Name == spec.Name);
}
