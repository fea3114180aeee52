using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Paths.Resolution;

/// <summary>Says what the replicas of a service do with a volume that all of them write.</summary>
internal static class ReplicaVolumePlan
{
    internal static void Describe(ServiceSpec service, MountContext context)
    {
        if (!service.Mode.IsGlobal && !ReplicaSharing.HasSeveralSlots(service.Mode))
            return;
        var deployed = context.FindDeployed(service);
        var shared = ReplicaSharing.Shareable(service)
            .Where(mount => context.Deployed.VolumesFollow || VolumeMounts.NeedsOwner(mount)).ToList();
        if (shared.Count > 0 && deployed is { IsSpread: true })
        {
            context.Warnings.Add($"the replicas of {service.Name} run on several nodes, and each node has its own volume {Names(shared)}: "
                + "\"orch problems\" says how to join them");
        }
        else if (shared.Count > 0)
        {
            context.Lines.Add($"The replicas of {service.Name} run on one node, because they share the volume {Names(shared)}"
                + (shared.Exists(mount => PathMounts.ImageOf(mount) is not null) ? "; a path that they only read needs \":ro\"" : "")
                + ". To spread them, keep these files in object storage or on NFS");
        }

        var separate = VolumeMounts.All(service.TaskTemplate).Except(shared)
            .Where(mount => !mount.ReadOnly && !mount.IsSharedFolder && PathMounts.Label(mount, PathMounts.PathLabel) is not null).ToList();
        if (separate.Count > 0 && deployed is null)
        {
            context.Warnings.Add($"each node that runs {service.Name} has its own volume {Names(separate)}, because of "
                + (ReplicaSharing.FindSpreadSetting(service) ?? "\"orch swarm update --volumes local\""));
        }
    }

    private static string Names(IEnumerable<Mount> mounts) => string.Join(" and ", mounts.Select(mount => mount.Source).Distinct());
}
