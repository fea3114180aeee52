using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Volumes;

/// <summary>Finds the copies of a volume that an operator can count on.</summary>
public static class VolumeCopies
{
    /// <summary>The instants that the present standbys have of the present epoch.</summary>
    public static IEnumerable<DateTimeOffset> StandbyTimes(this OwnedVolume volume) => volume.Status.Standbys
        .Where(standby => standby.Epoch == volume.Epoch && volume.Standbys.Contains(standby.Node))
        .Select(standby => standby.SnapshotTime).OfType<DateTimeOffset>();

    public static DateTimeOffset? NewestStandbyTime(this OwnedVolume volume) => volume.StandbyTimes().Max(i => (DateTimeOffset?)i);

    /// <summary>The diverged copies that their nodes keep as volumes with other names. A placement group has no data to keep.</summary>
    public static IEnumerable<FormerCopy> DivergedCopies(this OwnedVolume volume) => volume.IsPlacementGroup
        ? []
        : volume.FormerCopies.Where(copy => copy is { Kind: FormerCopyKind.Diverged, KeptAs: { } name } && name != volume.Name);

    /// <summary>Null if the volume is in no stack.</summary>
    public static string? StackName(this OwnedVolume volume) => volume.Options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    /// <summary>The record with the stops that a standby knows in place of its earlier ones; the same object if nothing changes.</summary>
    public static OwnedVolume WithKnownStops(this OwnedVolume volume, NodeId standby, IReadOnlyList<NodeId> stopped)
    {
        NodeId[] relevant = volume.Standbys.Contains(standby) ? [standby, volume.Primary] : [];
        var stops = relevant.Where(stopped.Contains).Select(node => new KnownStop(standby, node)).ToList();
        return volume.KnownStops.Where(stop => stop.Standby == standby).SequenceEqual(stops)
            ? volume
            : volume with { KnownStops = [.. volume.KnownStops.Where(stop => stop.Standby != standby), .. stops] };
    }

    /// <summary>
    /// The local volumes of the node with writes that exist nowhere else: the primary's, a move's source until the target is active, and
    /// diverged copies. A node that has not come back to keep its diverged copy was given up before.
    /// </summary>
    public static IEnumerable<string> OnlyOn(this OwnedVolume volume, NodeId node) => volume.FormerCopies
        .Where(copy => copy.Node == node
            && (copy is { Kind: FormerCopyKind.Diverged, KeptAs: not null } || (copy.Kind == FormerCopyKind.Source && !volume.IsActive)))
        .Select(copy => copy.KeptAs ?? volume.Name).Concat(volume.Primary == node ? [volume.Name] : []);

    /// <summary>Whether the removal of a drained node has to wait for the volume.</summary>
    public static bool StillNeeds(this OwnedVolume volume, NodeId node) => volume switch
    {
        { IsMovableGroup: true, Move: null } => false,
        { IsPlacementGroup: true } => volume.Primary == node,
        _ => volume.OnlyOn(node).Any(),
    };

    /// <summary>The reason why the node should not be taken out of the cluster, with what to do; null if the node may go.</summary>
    public static string? DescribeOnlyCopies(IEnumerable<OwnedVolume> volumes, NodeId node)
    {
        const int MaxNames = 10;
        var names = volumes.SelectMany(volume => volume.OnlyOn(node)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .ToList();
        var list = string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
        return names.Count == 0 ? null
            : $"the node has the only up-to-date copy of the volume{(names.Count == 1 ? "" : "s")} {list}. Move the data away "
                + "(\"orch volume move\"), remove it there (\"orch volume rm\"), or use \"--force\" to continue without it";
    }

    /// <summary>
    /// After a failover: the end of the span of missing writes. A primary that has lost only the leader goes on under its standbys' lease,
    /// so it can write after the leader's decision. A replaced manager gives itself a lease, and reports its last write when it is back.
    /// </summary>
    public static DateTimeOffset? MissingUntil(this OwnedVolume volume) =>
        volume.Origin.FencedAt is null
            ? null
            : new[] { volume.Origin.FencedAt, volume.Status.TakenOverAt, volume.Origin.LateWrites?.Until }.Max();
}
