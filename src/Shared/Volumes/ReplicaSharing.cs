using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Shared.Volumes;

/// <summary>Decides whether the replicas of a service can share a volume, for which they have to run on one node.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class ReplicaSharing
{
    /// <summary>The way to run replicas with one volume on several nodes, as a part of a sentence.</summary>
    public const string Advice = "give the volume or folder \"x-orch: {data: shared}\"";

    /// <summary>The setting by which the service asks to be spread, or cannot run on one node; null if it has none.</summary>
    public static string? FindSpreadSetting(ServiceSpec spec) => spec switch
    {
        { Mode.IsGlobal: true } => "the mode global",
        { TaskTemplate.Placement.MaxReplicas: > 0 } => "max_replicas_per_node",
        { TaskTemplate.Placement.Preferences.Count: > 0 } => "a placement preference",
        _ when HasHostPort(spec) => "a port of the host",
        _ when spec.TaskTemplate.Networks.Any(network => network.Target == "host") => "the host's network",
        _ when MemberSets.AreNamedBySlot(spec) => "{{.Task.Slot}} in its hostname or in a volume's name",
        _ => null,
    };

    /// <summary>As <see cref="FindSpreadSetting(ServiceSpec)"/>, for one of the service's volumes.</summary>
    public static string? FindSpreadSetting(ServiceSpec spec, Mount mount) =>
        VolumeMounts.Labels(mount).GetValueOrDefault(VolumeLabels.Data) == "local" ? "\"data: local\"" : FindSpreadSetting(spec);

    /// <summary>The most tasks of the service that the scheduler puts on one node.</summary>
    public static long LimitOnOneNode(ServiceSpec spec) => spec switch
    {
        _ when HasHostPort(spec) => 1,
        { TaskTemplate.Placement.MaxReplicas: > 0 and var max } => (long)Math.Min(max, int.MaxValue),
        _ => long.MaxValue,
    };

    /// <summary>All replicas mount the volume under one name, are meant to see the same files, and do so only on one node.</summary>
    public static bool NeedsOneNode(Mount mount) =>
        VolumeMounts.IsOwnable(mount) && !VolumeMounts.IsPerSlot(mount) && VolumeMounts.HasFixedName(mount)
        && !mount.IsSharedFolder && VolumeMounts.Policy(mount).Data != VolumeDataMode.Local;

    /// <summary>Whether the service is autoscaled above one replica, and all its replicas stay on the node of a volume.</summary>
    public static bool IsAutoscaledOnOneNode(ServiceSpec spec) => AutoscaleOptions.Effective(spec)?.Max > 1
        && FindSpreadSetting(spec) is null
        && VolumeMounts.All(spec.TaskTemplate).Any(mount => NeedsOneNode(mount) && (!mount.ReadOnly || VolumeMounts.NeedsOwner(mount)));

    public static bool HasSeveralSlots(ServiceMode mode) =>
        (mode.ReplicatedJob is { } job ? job.TotalCompletions ?? job.MaxConcurrent : mode.Replicated?.Replicas) > 1;

    /// <summary>Whether all tasks of the service can be kept on one node.</summary>
    public static bool FitsOneNode(ServiceSpec spec) =>
        !spec.Mode.IsGlobal && (!HasSeveralSlots(spec.Mode) || FindSpreadSetting(spec) is null);

    /// <summary>The volumes that all replicas of the service write under one name, and could share.</summary>
    public static IEnumerable<Mount> Shareable(ServiceSpec spec) => VolumeMounts.All(spec.TaskTemplate).Where(mount =>
        !mount.ReadOnly && VolumeMounts.IsOwnable(mount) && !VolumeMounts.IsPerSlot(mount) && VolumeMounts.HasFixedName(mount)
        && !mount.IsSharedFolder && FindSpreadSetting(spec, mount) is null);

    private static bool HasHostPort(ServiceSpec spec) =>
        spec.EndpointSpec?.Ports.Any(port => port is { PublishMode: "host", PublishedPort: > 0 }) == true;
}
