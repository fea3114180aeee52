using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.ProjectFiles.Changes;

/// <summary>No spec has the volumes of an image that no deploy could read. Nodes mount them by name, with or without a record.</summary>
internal static class ImageVolumePlan
{
    /// <summary>Adds the services that use a volume in that way, if the change gives them a writable mount in its place.</summary>
    internal static List<MountRecord> WithReplacedUsers(ClusterState before, ClusterState next, string stack, List<MountRecord> records)
    {
        var replaced =
            from service in before.ServiceIndex.InStack(stack)
            where StoredMounts.HasUnreadImage(before, service.Spec)
            from added in ListWritable(next.Services.GetValueOrDefault(service.Id)).Except(ListWritable(service), StringComparer.Ordinal)
            from target in WithParents(added)
            select new MountUser(service.Spec.Name, target);
        List<MountRecord> all = [.. records];
        foreach (var user in replaced.Distinct())
        {
            var name = AnonymousVolumes.NameForFirstSlot(user.Service, user.Target, [user.Target]);
            var at = all.FindIndex(record => record.Kind == MountKind.Anonymous
                && StoredMounts.VolumesOf(before, record).Exists(volume => volume.Name == name));
            if (at >= 0)
                all[at] = all[at] with { Users = [.. all[at].Users, user] };
            else if (HasUnrecordedFiles(before, name))
                all.Add(new(MountKind.Anonymous, user.Target) { Volume = name, IsWritten = true, Users = [user] });
        }

        return all;
    }

    /// <summary>Whether the record stands for a volume that only a node's inventory has.</summary>
    internal static bool IsUnrecorded(ClusterState state, MountRecord record) =>
        record is { Kind: MountKind.Anonymous, Volume: { } name } && HasUnrecordedFiles(state, name);

    /// <summary>It passes over all nodes.</summary>
    private static bool HasUnrecordedFiles(ClusterState state, string name) => !state.Volumes.ContainsKey(name)
        && state.Nodes.Values.SelectMany(node => node.Description?.Volumes?.Plain ?? []).Any(plain => plain.Name == name && plain.HasFiles);

    private static IEnumerable<string> WithParents(string path)
    {
        for (; path.LastIndexOf('/') is >= 0 and var slash; path = path[..slash])
            yield return path;
    }

    private static IEnumerable<string> ListWritable(Service? service) =>
        (service?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).Where(mount => !mount.ReadOnly).Select(mount => mount.Target.TrimEnd('/'));
}
