using System.Diagnostics;
using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Api;

/// <summary>Lists the events of a change of an owned volume's record. The event of an epoch comes when its data is in place.</summary>
internal static class VolumeEventPlan
{
    /// <param name="before">Null: the record is new.</param>
    internal static IEnumerable<(string Action, Dictionary<string, string> Attributes)> List(
        ClusterState state, OwnedVolume? before, OwnedVolume after)
    {
        var (oldTarget, target) = (TargetOf(before), TargetOf(after));
        if (oldTarget is { } dropped && dropped != target && (after.Primary, after.Origin.Kind) != (dropped, VolumeOriginKind.Move))
            yield return Event("move-cancel", after.Primary, ("target", VolumeReasons.Hostname(state, dropped)));
        if (target is { } chosen && chosen != oldTarget)
            yield return Event("move-start", after.Primary, ("target", VolumeReasons.Hostname(state, chosen)));
        if (after.IsActive && before?.Status.ActiveEpoch != after.Epoch
            && after is not { Epoch: 1, Origin.Kind: VolumeOriginKind.Existing })
        {
            yield return Event(
                ActionOf(after.Origin.Kind), after.Primary, ("snapshot", after.Origin.Snapshot), ("data.from", Time(after.Status.DataFrom)),
                ("copy", after.Origin.Copy), ("missing.until", Time(after.MissingUntil())));
        }

        if (after.Status.Repair is { } repair && repair != before?.Status.Repair)
            yield return Event("repair", repair.Node);

        (string, Dictionary<string, string>) Event(string action, NodeId node, params (string Key, string? Value)[] more) => (
            action,
            more.Append((Key: "node", Value: VolumeReasons.Hostname(state, node)))
                .Append((Key: "epoch", Value: after.Epoch.ToString(CultureInfo.InvariantCulture)))
                .Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => pair.Value!, StringComparer.Ordinal));
    }

    private static NodeId? TargetOf(OwnedVolume? volume) => volume?.Move is { IsCancelled: false } move ? move.Target : null;

    private static string ActionOf(VolumeOriginKind origin) => origin switch
    {
        VolumeOriginKind.Existing => "adopt",
        VolumeOriginKind.Move => "move",
        VolumeOriginKind.Failover => "failover",
        VolumeOriginKind.Empty => "abandon",
        VolumeOriginKind.Restore => "restore",
        VolumeOriginKind.Rejoin => "rejoin",
        _ => throw new UnreachableException(),
    };

    private static string? Time(DateTimeOffset? time) => time is { } known ? ProblemType.Time(known) : null;
}
