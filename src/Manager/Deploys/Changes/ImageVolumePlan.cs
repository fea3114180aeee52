using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Paths.Resolution;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>No spec has the volumes of an image that no deploy could read. Nodes mount them by name, also those with a record.</summary>
internal static class ImageVolumePlan
{
    /// <summary>Adds the services that use the volume in that way, if the change gives them a writable mount in its place.</summary>
    internal static MountRecord WithReplacedUsers(ClusterState before, ClusterState next, string stack, MountRecord record)
    {
        if (record is not { Kind: MountKind.Anonymous, Source: ['/', ..] target })
            return record;
        var names = StoredMounts.VolumesOf(before, record).ConvertAll(volume => volume.Name);
        var users =
            from service in before.ServiceIndex.InStack(stack)
            where StoredMounts.HasUnreadImage(before, service.Spec)
            where names.Contains(AnonymousVolumePlan.NameForFirstSlot(service.Spec.Name, target, [target]))
            let added = ListWritable(next.Services.GetValueOrDefault(service.Id)).Except(ListWritable(service), StringComparer.Ordinal)
            where added.Any(other => ProjectPath.Below(target, other) is not null)
            select new MountUser(service.Spec.Name, target);
        return record with { Users = [.. record.Users, .. users] };
    }

    private static IEnumerable<string> ListWritable(Service? service) =>
        (service?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).Where(mount => !mount.ReadOnly).Select(mount => mount.Target.TrimEnd('/'));
}
