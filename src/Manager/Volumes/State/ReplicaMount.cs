using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>
/// A plain volume that several replicas mount after a change. The rule is that replicas that have had one volume keep one volume.
/// Both states are judged by the scheduler's own <see cref="SlotVolumes.Keys"/>, so every kind of change is judged alike.
/// </summary>
internal sealed class ReplicaMount(ClusterState before, ClusterState after, Service service, Mount mount)
{
    internal Service Service => service;

    internal Mount Mount => mount;

    internal string Name { get; } = VolumeMounts.Render(mount.Source!, service.Id, service.Spec.Name, 1)!;

    /// <summary>The service before the change; null if it is new.</summary>
    internal Service? Old => before.Services.GetValueOrDefault(service.Id);

    /// <summary>The mount of the same volume before the change; null if the mount is new.</summary>
    internal Mount? Former =>
        VolumeMounts.All(Old?.Spec.TaskTemplate ?? new()).Where(old => old.Source == mount.Source).MinBy(old => old.ReadOnly);

    internal OwnedVolume? Record => before.Volumes.GetValueOrDefault(Name);

    internal bool WasSharedFolder => Former is not null && Former.IsSharedFolder;

    /// <summary>All replicas see the same files after the change.</summary>
    internal bool HasOneVolume => IsOnOneNode(after, service, mount) && !RunsOnSeveralNodes;

    /// <summary>The change breaks the rule.</summary>
    internal bool IsSplit => HadOneVolume && !HasOneVolume;

    /// <summary>
    /// The split is refused if the volume has data. It is only a warning for readers, and for a service that is spread already and gets no
    /// further replica.
    /// </summary>
    internal bool MustNotSplit => IsSplit && (WasSharedFolder || (!mount.ReadOnly && !IsSpreadAlready));

    /// <summary>
    /// The replicas would begin to write a volume each, although the file names one. A global service and the members of a set are meant
    /// to.
    /// </summary>
    internal bool BeginsToSplit
    {
        get
        {
            var isMeant = service.Spec.Mode.IsGlobal || MemberSets.AreNamedBySlot(service.Spec) || !Follows;
            var isNew = Former is null or { ReadOnly: true } || MustNotSplit;
            return !mount.ReadOnly && !isMeant && isNew && !HasOneVolume && ReplicaSharing.FindSpreadSetting(service.Spec) is not null;
        }
    }

    internal bool Follows => FollowsIn(after, mount);

    /// <summary>The services that keep the volume, and with it the replicas, on one node.</summary>
    internal IEnumerable<Service> Owners => ListOwners(after, service, mount);

    internal string Effect => $"each node that runs {service.Spec.Name} gets its own volume {Name}, because {Cause}";

    private string Cause => ReplicaSharing.FindSpreadSetting(service.Spec) switch
    {
        { } setting => $"of {setting}",
        null when !Follows => "of \"orch swarm update --volumes local\"",
        null when mount.ReadOnly => "no service writes it",
        null => "its replicas run on several nodes already",
    };

    private bool HadOneVolume => WasSharedFolder || (WasOnOneNode && !RunsOnSeveralNodes && !HasLeftOtherVolumes);

    /// <summary>Replicas that got a spread setting before the volume had data, or from an earlier release, stay where they are.</summary>
    private bool WasOnOneNode => Former is { } former
        && (IsOnOneNode(before, Old!, former) || (Old!.SharesVolumes && !former.ReadOnly && FollowsIn(before, former)));

    private bool IsSpreadAlready => !IsOnOneNode(before, Old!, Former!) && CountSlots(service) <= CountSlots(Old!);

    private bool RunsOnSeveralNodes => before.Tasks.OfService(service.Id)
        .Where(task => task.IsLive && task.MayRun && SlotVolumes.Mounts(task, Name)).DistinctBy(task => task.NodeId).Skip(1).Any();

    /// <summary>The service has had a volume on each node, and was only scaled down or stopped since.</summary>
    private bool HasLeftOtherVolumes => ReplicaSharing.FindSpreadSetting(Old!.Spec) is not null && IsOnOtherNodes;

    private bool IsOnOtherNodes => before.NodeIndex.WithPlainVolumes.Values
        .Any(node => node.Id != Record?.Primary && node.Description!.Volumes!.Plain.Any(plain => plain?.Name == Name));

    /// <summary>The mounts of the changed services, and of the services that mount one of their volumes.</summary>
    internal static List<ReplicaMount> List(ClusterState before, ClusterState after) =>
    [
        .. from id in after.Services.ChangesSince(before.Services).SelectMany(one => ListAffected(after, one.Before, one.After)).Distinct()
           let service = after.Services.GetValueOrDefault(id)
           where service is { PendingDelete: false, IsPruned: false } && !IsSingle(service)
           from mount in DataVolumes.MountedBy(service.Spec.TaskTemplate).OrderBy(mount => mount.ReadOnly).DistinctBy(mount => mount.Source)
           where ReplicaSharing.NeedsOneNode(mount)
           select new ReplicaMount(before, after, service, mount),
    ];

    /// <summary>
    /// The reason why an automatic rollback must not lead to this state; null if it may. It may return to the volumes that the former
    /// version has left on other nodes, because those are not empty.
    /// </summary>
    internal static string? FindRollbackProblem(ClusterState before, ClusterState after) =>
        List(before, after).Find(use => use is { MustNotSplit: true, Record.IsUnwritten: false, IsOnOtherNodes: false }) is { } split
        && after.Nodes.Count > 1
            ? $"{split.Effect}, and only node {VolumeReasons.Hostname(before, split.Record!.Primary)} has the data"
            : null;

    /// <summary>A stopped stack counts with the replicas that it starts with, and an autoscaled service with its maximum.</summary>
    internal static long CountSlots(Service service) =>
        ServiceIndex.SlotsOf(service.Spec.Mode, AutoscaleOptions.Effective(service.Spec)?.Max ?? ReplicaCount.WhenStarted(service));

    private static IEnumerable<ServiceId> ListAffected(ClusterState after, Service? old, Service? service) =>
        ReferenceEquals(old?.Spec, service?.Spec) && old?.PendingDelete == service?.PendingDelete
            ? []
            : SlotVolumes.Keys(old).SelectMany(use => after.ServiceIndex.References.Mounting(use.Key)).Select(use => use.Service)
                .Prepend((service ?? old)!.Id);

    private static bool IsSingle(Service service) => !service.Spec.Mode.IsGlobal && CountSlots(service) <= 1;

    private static bool FollowsIn(ClusterState state, Mount mount) =>
        VolumeMounts.Policy(mount).Follows(state.Swarm?.Spec.Orchestration.VolumeData);

    /// <summary>Whether the scheduler puts all slots of the service on the volume's node.</summary>
    private static bool IsOnOneNode(ClusterState state, Service service, Mount mount) =>
        FollowsIn(state, mount) && !service.Spec.Mode.IsGlobal && (IsSingle(service) || ListOwners(state, service, mount).Any());

    private static IEnumerable<Service> ListOwners(ClusterState state, Service service, Mount mount)
    {
        var key = VolumeMounts.Key(service.Id.Value, mount);
        return state.ServiceIndex.References.Mounting(key).Select(use => state.Services[use.Service])
            .Where(other => SlotVolumes.Keys(other with { IsStopped = false }).Contains((key, true)));
    }
}
