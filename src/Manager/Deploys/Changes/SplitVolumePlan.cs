using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Refuses or warns of a change that breaks the rule of <see cref="ReplicaMount"/>, or keeps it at the cost of replicas.</summary>
internal sealed class SplitVolumePlan(ClusterState before, ClusterState after, Command command)
{
    private readonly List<ReplicaMount> uses = ReplicaMount.List(before, after);

    /// <summary>Asks the nodes about volumes that are recorded as unwritten, because the record lags. Null: no such volume.</summary>
    internal PathQuery? BuildQuery()
    {
        var names = uses.Where(use => use is { IsSplit: true, Record.IsUnwritten: true }).Select(use => use.Name)
            .Distinct(StringComparer.Ordinal).ToList();
        return names.Count == 0 ? null : new() { Volumes = names.ConvertAll(name => new VolumeQuery(name) { Parts = [""] }) };
    }

    internal IEnumerable<MountFinding> List(IReadOnlyList<PathReport> reports) =>
        uses.Select(use => Find(use, HasData(use.Record, reports))).OfType<MountFinding>();

    private MountFinding? Find(ReplicaMount use, bool hasData) => use switch
    {
        { HasOneVolume: true } => FindStay(use),
        _ when IsAutoscaledWriter(use.Service, use.Mount) && !IsAutoscaledWriter(use.Old, use.Former) => RefuseAutoscaling(use),
        { MustNotSplit: true } when hasData && command is not (RemoveService or RemoveStack) => RefuseSplit(use),
        { BeginsToSplit: true } when command is not (RemoveService or RemoveStack) => RefuseSplit(use),
        { IsSplit: true } when hasData || !use.Mount.ReadOnly => WarnOfSplit(use),
        { Former: null, Mount.ReadOnly: false, Follows: true } when hasData && !IsWarnedByResolution(use) => WarnOfSplit(use),
        _ => null,
    };

    /// <summary>The node's response counts, and without one the record.</summary>
    private static bool HasData(OwnedVolume? volume, IReadOnlyList<PathReport> reports)
    {
        if (volume is null)
            return false;
        var status = reports.Where(node => node.NodeId == volume.Primary.Value).SelectMany(node => node.Volumes)
            .FirstOrDefault(status => status.Name == volume.Name);
        return status is null ? !volume.IsUnwritten : !status.UnwrittenParts.Contains("");
    }

    private static bool IsAutoscaledWriter(Service? service, Mount? mount) =>
        mount is { ReadOnly: false } && ReplicaSharing.NeedsOneNode(mount) && AutoscaleOptions.Effective(service!.Spec)?.Max > 1;

    private static bool IsFolder(ReplicaMount use) => PathMounts.Label(use.Mount, PathMounts.PathLabel) is not null;

    /// <summary>The resolution of a new service's paths warns of its folders.</summary>
    private static bool IsWarnedByResolution(ReplicaMount use) => use.Old is null && IsFolder(use);

    /// <summary>The spec alone allows the autoscaling of replicas that could share the volume. Only the cluster knows if they do.</summary>
    private static MountFinding RefuseAutoscaling(ReplicaMount use) =>
        MountFinding.Refusal($"autoscaling of {use.Service.Spec.Name} above 1 replica would divide the data of volume {use.Name}, "
            + $"because each node has its own: {ReplicaSharing.Advice}, or \"data: local\" if each node may have its own");

    private MountFinding RefuseSplit(ReplicaMount use)
    {
        var local = IsFolder(use) ? "" : " If each node may have its own, give it \"x-orch: {data: local}\".";
        var holder = use.Record is { IsUnwritten: false } record
            ? $", and only node {VolumeReasons.Hostname(before, record.Primary)} has the data"
            : "";
        return MountFinding.Refusal($"after this change {use.Effect}{holder}. "
            + $"To run the replicas on several nodes, {ReplicaSharing.Advice}.{local} {AdviseToStay(use)}");
    }

    private static MountFinding WarnOfSplit(ReplicaMount use) =>
        MountFinding.Warning($"{use.Effect}, and a new one starts empty. To have the same files on all nodes, {ReplicaSharing.Advice}");

    private static string AdviseToStay(ReplicaMount use) => ReplicaSharing.FindSpreadSetting(use.Service.Spec) switch
    {
        _ when use.Service.Spec.Mode.IsGlobal => "A global service cannot stay on one node",
        null => "To keep them on one node, give it \"data: follow\", or run one replica",
        _ => "To keep them on one node, remove that setting, or run one replica",
    };

    /// <summary>Another service keeps the volume on one node, and with it the replicas that ask to be spread.</summary>
    private MountFinding? FindStay(ReplicaMount use)
    {
        var spec = use.Service.Spec;
        if (ReferenceEquals(use.Old?.Spec, spec) || ReplicaSharing.FindSpreadSetting(spec) is not { } setting)
            return null;
        var stay = $"the replicas of {spec.Name} stay on one node in spite of {setting}, because they share volume {use.Name} with "
            + OnlyCopyText.Join([.. use.Owners.Select(owner => owner.Spec.Name)]);
        var advice = $"To run them on several nodes, {ReplicaSharing.Advice}";
        var (limit, slots) = (ReplicaSharing.LimitOnOneNode(spec), ReplicaMount.CountSlots(use.Service));
        if (slots <= limit || spec.Mode.IsJob)
            return MountFinding.Warning($"{stay}. {advice}");
        var text = FormattableString.Invariant($"{stay}, so only {limit} of {slots} can run. {advice}");
        return StopsReplicas(use, limit)
            ? MountFinding.Refusal($"after this change {text}. {AdviseToStay(use)}")
            : MountFinding.Warning(text);
    }

    /// <summary>More replicas run with the volume than the limit allows on one node, and it has not bound them so far.</summary>
    private bool StopsReplicas(ReplicaMount use, long limit) =>
        use.Former is not null && before.Tasks.IndexFor(use.Service.Id).LiveByNode.Sum(node => node.Value) > limit
        && (use.WasSharedFolder || ReplicaSharing.LimitOnOneNode(use.Old!.Spec) > limit);
}
