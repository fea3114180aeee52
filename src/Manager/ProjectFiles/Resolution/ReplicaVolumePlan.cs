using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>Says what the replicas of a service do with a volume that all of them write.</summary>
internal static class ReplicaVolumePlan
{
    internal static MountMessages Describe(ServiceSpec service, IReadOnlyList<ServiceSpec> stack, MountContext context)
    {
        var messages = new MountMessages();
        if (IsSingle(service))
            return messages;
        var deployed = context.FindDeployed(service);
        var shared = ReplicaSharing.Shareable(service)
            .Where(mount => context.Deployed.VolumesFollow || VolumeMounts.NeedsOwner(mount)).ToList();
        if (shared.Count > 0 && deployed is { IsSpread: true })
        {
            messages.Warnings.Add($"the replicas of {service.Name} run on several nodes, and each node has its own volume {Names(shared)}: "
                + "\"orch problems\" says how to join them");
        }
        else if (shared.Count > 0)
        {
            messages.Lines.Add($"The replicas of {service.Name} run on one node, because they share the volume {Names(shared)}"
                + (shared.Exists(mount => PathMounts.ImageOf(mount) is not null) ? "; a path that they only read needs \":ro\"" : "")
                + $". To run them on several nodes, {ReplicaSharing.Advice}");
        }

        var separate = VolumeMounts.All(service.TaskTemplate).Except(shared)
            .Where(mount => !mount.ReadOnly && PathMounts.Label(mount, PathMounts.PathLabel) is not null)
            .Where(mount => ReplicaSharing.NeedsOneNode(mount) && !IsOwnedByOther(mount)).ToList();
        if (separate.Count > 0 && deployed is null)
        {
            messages.Warnings.Add($"each node that runs {service.Name} has its own volume {Names(separate)}, because of "
                + (ReplicaSharing.FindSpreadSetting(service) ?? "\"orch swarm update --volumes local\"")
                + $". To have the same files on all nodes, {ReplicaSharing.Advice}");
        }

        return messages;

        // The scheduler puts all replicas on the node of a volume that another service owns. The plan of the change says so.
        bool IsOwnedByOther(Mount mount) => !service.Mode.IsGlobal && context.Deployed.VolumesFollow && stack.Any(other =>
            VolumeMounts.All(other.TaskTemplate).Any(own => own.Source == mount.Source && VolumeMounts.CanOwn(own, other)));
    }

    private static bool IsSingle(ServiceSpec service) =>
        !service.Mode.IsGlobal && !ReplicaSharing.HasSeveralSlots(service.Mode) && !MountContext.IsAutoscaled(service);

    private static string Names(IEnumerable<Mount> mounts) => string.Join(" and ", mounts.Select(mount => mount.Source).Distinct());
}
