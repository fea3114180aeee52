using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Scheduling;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Refuses a change after which replicas that share data would get a volume on each node, or would no longer fit on the volume's node.
/// It asks the scheduler's own rules (<see cref="SlotVolumes.Keys"/>) about both states, so it judges every kind of change alike.
/// </summary>
internal sealed class SplitVolumePlan(ClusterState before, ClusterState after, Command command)
{
    private const string LocalDefault = "\"orch swarm update --volumes local\"";

    /// <summary>The mounts of the changed services, and of the services that mount one of their volumes.</summary>
    private List<ReplicaMount> Uses => field ??=
    [
        .. from id in after.Services.ChangesSince(before.Services).SelectMany(one => ListAffected(one.Before, one.After)).Distinct()
           let service = after.Services.GetValueOrDefault(id)
           where service is { PendingDelete: false, IsPruned: false } && !IsSingle(service)
           from mount in DataVolumes.MountedBy(service.Spec.TaskTemplate).OrderBy(mount => mount.ReadOnly).DistinctBy(mount => mount.Source)
           where ReplicaSharing.NeedsOneNode(mount)
           select new ReplicaMount(service, mount, before.Services.GetValueOrDefault(id)),
    ];

    /// <summary>Asks the nodes about volumes that are recorded as unwritten, because the record lags. Null: no such volume.</summary>
    internal PathQuery? BuildQuery()
    {
        var names = Uses.Where(use => HadOneVolume(use) && !HasOneVolume(after, use.Service, use.Mount)).Select(RecordOf)
            .Where(volume => volume is { IsUnwritten: true }).Select(volume => volume!.Name).Distinct(StringComparer.Ordinal).ToList();
        return names.Count == 0 ? null : new() { Volumes = names.ConvertAll(name => new VolumeQuery(name) { Parts = [""] }) };
    }

    internal IEnumerable<MountFinding> List(IReadOnlyList<PathReport> reports) =>
        Uses.Select(use => Find(use, reports)).OfType<MountFinding>();

    private MountFinding? Find(ReplicaMount use, IReadOnlyList<PathReport> reports) =>
        FindAutoscaled(use) ?? (HasOneVolume(after, use.Service, use.Mount) ? FindStay(use) : FindSplit(use, reports));

    private IEnumerable<ServiceId> ListAffected(Service? old, Service? service) => ReferenceEquals(old?.Spec, service?.Spec)
        && old?.PendingDelete == service?.PendingDelete
        ? []
        : SlotVolumes.Keys(old).SelectMany(use => after.ServiceIndex.References.Mounting(use.Key)).Select(use => use.Service)
            .Prepend((service ?? old)!.Id);

    /// <summary>A stopped stack counts with the replicas that it starts with, and an autoscaled service with its maximum.</summary>
    private static long CountSlots(Service service) =>
        ServiceIndex.SlotsOf(service.Spec.Mode, AutoscaleOptions.Effective(service.Spec)?.Max ?? ReplicaCount.WhenStarted(service));

    private static bool IsSingle(Service service) => !service.Spec.Mode.IsGlobal && CountSlots(service) <= 1;

    private static bool IsAutoscaled(Service? service) => service is not null && AutoscaleOptions.Effective(service.Spec)?.Max > 1;

    private static bool Follows(ClusterState state, Mount mount) =>
        VolumeMounts.Policy(mount).Follows(state.Swarm?.Spec.Orchestration.VolumeData);

    /// <summary>The services that claim the volume. The scheduler puts the slots of all other services on its node too.</summary>
    private static IEnumerable<Service> ListOwners(ClusterState state, Service service, Mount mount)
    {
        var key = VolumeMounts.Key(service.Id.Value, mount);
        return state.ServiceIndex.References.Mounting(key).Select(use => state.Services[use.Service])
            .Where(other => SlotVolumes.Keys(other with { IsStopped = false }).Contains((key, true)));
    }

    /// <summary>Whether all tasks of the service see the same files.</summary>
    private static bool HasOneVolume(ClusterState state, Service service, Mount mount) =>
        mount.IsSharedFolder || IsSingle(service)
        || (!service.Spec.Mode.IsGlobal && Follows(state, mount) && ListOwners(state, service, mount).Any());

    private bool HadOneVolume(ReplicaMount use) =>
        use.Former is { } mount && (HasOneVolume(before, use.Old!, mount) || IsNotSpreadYet(use));

    /// <summary>
    /// The replicas have shared the volume, and are all still on its node, although they have got a spread setting: before the volume had
    /// data, or from an earlier release.
    /// </summary>
    private bool IsNotSpreadYet(ReplicaMount use) =>
        use is { Old.SharesVolumes: true, Former: { ReadOnly: false } former } && ReplicaSharing.NeedsOneNode(former)
        && !HasOneVolume(before, use.Old, former) && RecordOf(use) is { } volume
        && before.Tasks.IndexFor(use.Old.Id).LiveByNode.Keys.SequenceEqual([volume.Primary]) && !IsOnOtherNodes(use, volume);

    private bool IsOnOtherNodes(ReplicaMount use, OwnedVolume? volume) => before.NodeIndex.WithPlainVolumes.Values.Any(node =>
        node.Id != volume?.Primary && node.Description!.Volumes!.Plain.Any(plain => plain?.Name == use.Name));

    private OwnedVolume? RecordOf(ReplicaMount use) => before.Volumes.GetValueOrDefault(use.Name);

    /// <summary>The spec alone allows the autoscaling of replicas that could share the volume. Only the cluster knows if they do.</summary>
    private MountFinding? FindAutoscaled(ReplicaMount use)
    {
        var wasAllowed = IsAutoscaled(use.Old) && use.Former is { ReadOnly: false } former && ReplicaSharing.NeedsOneNode(former);
        if (use.Mount.ReadOnly || !IsAutoscaled(use.Service) || wasAllowed)
            return null;
        if (HasOneVolume(after, use.Service, use.Mount) && (use.Former is null || HadOneVolume(use)))
            return null;
        return MountFinding.Refusal($"autoscaling of {use.ServiceName} above 1 replica would divide the data of volume {use.Name}, "
            + $"because each node has its own: {ReplicaSharing.Advice}, or \"data: local\" if each node may have its own");
    }

    private MountFinding? FindSplit(ReplicaMount use, IReadOnlyList<PathReport> reports)
    {
        var volume = RecordOf(use);
        var hasData = volume is not null && HasData(volume, reports);
        var effect = $"each node that runs {use.ServiceName} gets its own volume {use.Name}, {ExplainSplit(use)}";
        if (use.Former is not { } former)
        {
            // The resolution of a new service's paths has warned of its folders.
            var isWarned = use.Old is null && PathMounts.Label(use.Mount, PathMounts.PathLabel) is not null;
            return hasData && !use.Mount.ReadOnly && !isWarned && Follows(after, use.Mount) ? WarnOfSplit(effect) : null;
        }

        var isAsInSwarm = !use.WasSharedFolder && !Follows(before, former);
        if (!HadOneVolume(use) || isAsInSwarm || WasSpread(use, volume) || (use.Mount.ReadOnly && !hasData))
            return null;
        var shares = use.Old!.SharesVolumes || volume?.Users.Count(user => user.ServiceId == use.Service.Id) > 1;
        var mustKeep = use.WasSharedFolder || (shares && !use.Mount.ReadOnly);
        var addsNoReplica = IsNotSpreadYet(use) && CountSlots(use.Service) <= CountSlots(use.Old);
        if (!hasData || !mustKeep || addsNoReplica || command is RemoveService or RemoveStack)
            return WarnOfSplit(effect);
        var isFolder = PathMounts.Label(use.Mount, PathMounts.PathLabel) is not null;
        var local = isFolder ? "" : " If each node may have its own, give it \"data: local\".";
        var node = VolumeReasons.Hostname(before, volume!.Primary);
        return MountFinding.Refusal($"after this change {effect}, and only node {node} has the data. "
            + $"To run the replicas on several nodes, {ReplicaSharing.Advice}.{local} {AdviseToStay(use)}");
    }

    private static MountFinding WarnOfSplit(string effect) =>
        MountFinding.Warning($"{effect}, and a new one starts empty. To have the same files on all nodes, {ReplicaSharing.Advice}");

    private string ExplainSplit(ReplicaMount use) => ReplicaSharing.FindSpreadSetting(use.Service.Spec) switch
    {
        { } setting => $"because of {setting}",
        null when !Follows(after, use.Mount) => $"because of {LocalDefault}",
        null when use.Mount.ReadOnly => "because no service writes it",
        null => "because its replicas run on several nodes already",
    };

    private static string AdviseToStay(ReplicaMount use) => ReplicaSharing.FindSpreadSetting(use.Service.Spec) switch
    {
        _ when use.Service.Spec.Mode.IsGlobal => "A global service cannot stay on one node",
        null => "To keep them on one node, give it \"data: follow\", or run one replica",
        _ => "To keep them on one node, remove that setting, or run one replica",
    };

    /// <summary>The service has had a volume on each node before, and was only scaled down in between.</summary>
    private bool WasSpread(ReplicaMount use, OwnedVolume? volume) =>
        !use.WasSharedFolder && IsSingle(use.Old!) && ReplicaSharing.FindSpreadSetting(use.Old!.Spec) is not null
        && IsOnOtherNodes(use, volume);

    /// <summary>The node's response counts, and without one the record.</summary>
    private static bool HasData(OwnedVolume volume, IReadOnlyList<PathReport> reports) =>
        reports.Where(node => node.NodeId == volume.Primary.Value).SelectMany(node => node.Volumes)
            .FirstOrDefault(status => status.Name == volume.Name) is { } status
            ? !status.UnwrittenParts.Contains("")
            : !volume.IsUnwritten;

    /// <summary>Another service keeps the volume on one node, and with it the replicas that ask to be spread.</summary>
    private MountFinding? FindStay(ReplicaMount use)
    {
        var spec = use.Service.Spec;
        var live = before.Tasks.IndexFor(use.Service.Id).LiveByNode;
        var hasOwnVolumes = use.Former is not null && !use.WasSharedFolder && live.Count > 1;
        if (ReferenceEquals(use.Old?.Spec, spec) || hasOwnVolumes || ReplicaSharing.FindSpreadSetting(spec) is not { } setting)
            return null;
        var owners = OnlyCopyText.Join([.. ListOwners(after, use.Service, use.Mount).Select(owner => owner.Spec.Name)]);
        var stay = $"the replicas of {use.ServiceName} stay on one node in spite of {setting}, because they share volume {use.Name} with "
            + owners;
        var advice = $"To run them on several nodes, {ReplicaSharing.Advice}";
        var (limit, slots) = (ReplicaSharing.LimitOnOneNode(spec), CountSlots(use.Service));
        if (slots <= limit || spec.Mode.IsJob)
            return MountFinding.Warning($"{stay}. {advice}");
        var text = FormattableString.Invariant($"{stay}, so only {limit} of {slots} can run. {advice}");
        var running = use.Former is null ? 0 : live.Sum(node => node.Value);
        return running > limit && (use.WasSharedFolder || ReplicaSharing.LimitOnOneNode(use.Old!.Spec) > limit)
            ? MountFinding.Refusal($"after this change {text}. {AdviseToStay(use)}")
            : MountFinding.Warning(text);
    }

    /// <param name="Old">The service before the change; null if it is new.</param>
    private sealed record ReplicaMount(Service Service, Mount Mount, Service? Old)
    {
        internal string ServiceName => Service.Spec.Name;

        internal string Name { get; } = VolumeMounts.Render(Mount.Source!, Service.Id, Service.Spec.Name, 1)!;

        /// <summary>The mount of the same volume before the change.</summary>
        internal Mount? Former { get; } =
            VolumeMounts.All(Old?.Spec.TaskTemplate ?? new()).Where(old => old.Source == Mount.Source).MinBy(old => old.ReadOnly);

        internal bool WasSharedFolder => Former is not null && Former.IsSharedFolder;
    }
}
