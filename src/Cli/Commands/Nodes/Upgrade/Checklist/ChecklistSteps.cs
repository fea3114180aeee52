using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist.ChecklistPhase;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade.Checklist;

/// <summary>The time at which the operator does a step, earliest first.</summary>
internal enum ChecklistPhase
{
    BeforeUpgrade,
    DuringUpgrade,
    AfterUpgrade,
    BeforeDeploy,
}

/// <summary>Something that the operator must do or decide.</summary>
/// <param name="LastRelease">The step applies to an upgrade from this release, and from all earlier ones.</param>
/// <param name="FindSubjects">Returns the names that the step concerns; null if the state lacks a list that it needs.</param>
internal sealed record ChecklistStep(
    Version LastRelease, ChecklistPhase Phase, Func<ChecklistState, IEnumerable<string>?> FindSubjects, string Text);

/// <summary>The steps for which a cluster shows whom they concern. The page of each release has these, and all the others.</summary>
internal static class ChecklistSteps
{
    private static readonly Version V1 = new(0, 1, 0), V10 = new(0, 10, 0), V11 = new(0, 11, 0), V12 = new(0, 12, 0), V13 = new(0, 13, 0);

    /// <summary>The releases that have a page, oldest first.</summary>
    internal static IReadOnlyList<Version> Releases { get; } = [V1, V10, V11, V12, V13];

    internal static IReadOnlyList<ChecklistStep> All { get; } =
    [
        new(V13, BeforeUpgrade, ChecklistQueries.NodesShortOfDisk,
            "Free disk space, because pulled images will get a copy on a second node."),
        new(V13, BeforeUpgrade, ChecklistQueries.InterruptedServices,
            "A service with restart: \"no\" that a drain or a reboot has stopped will start again. Remove it if it must stay down."),
        new(V13, BeforeUpgrade, state => state.VolumesWhere(ChecklistQueries.FailsOverAtFreeze),
            "If a backup tool freezes a node's file system for more than 30 s, set failover.after to more than that time, or the volume "
            + "will fail over. Before 0.13.0 that key does not exist: then set it right after the upgrade."),
        new(V13, BeforeUpgrade, ChecklistQueries.NodesWithPrivateRecords,
            $"A public DNS zone will get a node's private address only from its label {PublicAddressLabel.Key}. Set it if you need that."),
        new(V13, AfterUpgrade, ChecklistQueries.ServicesWithSharedRouteNames,
            "If \"orch problems\" shows RouteLabelIgnored for a middleware or an alias of another deployer's stack, define your own."),
        new(V13, AfterUpgrade, ChecklistQueries.ServicesWithForeignImages,
            "A deployer needs the grant image:REPOSITORY to run another stack's image by its digest. Give it that grant."),
        new(V13, AfterUpgrade, ChecklistQueries.SocketToolsOfComposeServices,
            "If a tool on docker.sock finds containers by their container_name, deploy the stacks of those containers once."),
        new(V13, BeforeDeploy, state => state.ServicesWithMount(mount => PathMounts.Label(mount, PathMounts.FilesLabel) is not null),
            "If a writable folder needs files that Git ignores, or untracked binary files, list them in the mount's x-orch.sync."),
        new(V13, BeforeDeploy, state => state.ServicesWhere(ChecklistQueries.IsPinnedDespiteCopies),
            "A host path keeps a service with standby copies from failing over. If it may fail over without the files of that path, "
            + "add x-orch: {data: local} to the path's mount."),
        new(V13, BeforeDeploy, ChecklistQueries.ServicesWithSpreadReplicas,
            "Replicas will avoid nodes with too little free memory. If they must never share a node, set max_replicas_per_node."),

        new(V12, BeforeUpgrade, state => state.ServicesWithRoutes(routes => !routes.IsFromTraefik && ChecklistQueries.UsesAuth(routes)),
            "The service in forward_auth will get its own name as Host. Let it read X-Forwarded-Host, or set preserve_host: true right "
            + "after the upgrade."),
        new(V12, BeforeUpgrade, state => state.ServicesWithRoutes(routes => routes.IsFromTraefik && ChecklistQueries.UsesAuth(routes)),
            "If Traefik's forwardauth names a service of another stack by an alias, put both services on a common network. Otherwise "
            + "the routes will respond with 503."),
        new(V12, BeforeUpgrade, state => state.VolumesWhere(volume => ChecklistQueries.HasCopiesWithout(volume, VolumeLabels.Every)),
            "Standby copies will be made every 10 s. If that is too much load, set every: 1m."),
        new(V12, AfterUpgrade,
            state => state.ServicesWhere(spec => ReplicaSharing.HasSeveralSlots(spec.Mode) && ReplicaSharing.Shareable(spec).Any()),
            "Replicas that write one volume will move to one node at their next update, unless it has data: local. If \"orch problems\" "
            + "shows ServiceDataSplit, merge the data as it advises."),
        new(V12, BeforeDeploy,
            state => state.ServicesWithMount(mount => NodePaths.WritesData(mount) || mount is { Type: "volume", Source: null or "" }),
            "Add x-orch: {data: follow} to a bind mount or an anonymous volume that has data, and {data: local} to shared storage."),
        new(V12, BeforeDeploy, state => state.Services?.Where(service => service.Migration is not null).Select(job => job.Spec.Name),
            "A migration will run at every deploy that changes anything. Make sure that it is idempotent."),

        new(V11, BeforeUpgrade, state => state.ServicesWithRoutes(routes => routes.Routes.Count > 0),
            "The proxy will connect from the gateway of the task's network. Add that range to the application's trusted proxies."),
        new(V11, BeforeUpgrade, state => state.VolumesWhere(volume => volume.Policy.Backup?.To is ['/', ..]),
            "Make sure that the directory of the backups is the same storage on all nodes."),
        new(V11, AfterUpgrade, state => state.VolumesWhere(volume => volume.Policy.Copies > 0),
            "If standby copies take longer than their interval, raise failover.max_age. A copy that is too old will not take over."),
        new(V11, AfterUpgrade, state => state.ServicesWithRoutes(routes => routes.IsFromTraefik),
            "Give the cluster Traefik's own configuration, and check \"orch route ls\": routes that were withheld may be served."),
        new(V11, AfterUpgrade, state => state.VolumesWhere(volume => volume.Policy.Backup is not null),
            "Set keep: {requested: N} in the backup. Otherwise snapshots that you request by hand are never deleted."),

        new(V10, BeforeUpgrade, state => state.ServicesWithMount(mount => NodePaths.IsEngineSocket(mount.Source)),
            "On a node without Docker, docker.sock will lead to orch. Remove that mount if the service must not have root access."),
        new(V10, DuringUpgrade, state => state.ServicesWithMount(ChecklistQueries.WritesVolume),
            "Do not drain a node that has data, because its tasks would start elsewhere with empty volumes."),
        new(V10, AfterUpgrade, state => state.ServicesWithMount(ChecklistQueries.WritesVolume),
            "Run \"orch swarm update --volumes follow\", so that volumes move with their tasks."),
        new(V10, AfterUpgrade,
            state => state.ServicesWhere(spec => spec.TaskTemplate.RestartPolicy is { MaxAttempts: > 0, Window.Ticks: > 0 }),
            "Restart delays will not count towards a restart policy's window, so a crashing task can reach max_attempts and stay down."),
    ];
}
