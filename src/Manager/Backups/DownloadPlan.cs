using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Backups;

/// <summary>Follows the downloads of a restore. The volumes of one request are all replaced, or none is.</summary>
internal static class DownloadPlan
{
    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now) => VolumeDecision.Edit(group.Volumes
        .Where(volume => volume.Restore is { FailedAt: null }).GroupBy(volume => volume.Restore!.Id, StringComparer.Ordinal)
        .SelectMany(parts => Plan(group.State, [.. parts], now)));

    private static IEnumerable<OwnedVolume> Plan(ClusterState state, List<OwnedVolume> parts, DateTimeOffset now)
    {
        if (parts.Exists(volume => volume.Restore!.IsSwapping))
            return parts.Where(HasEnded).Select(volume => volume with { Restore = null });
        if (parts.Find(volume => FindFailure(state, volume) is not null) is { } failed)
        {
            return parts.Select(volume => volume with
            {
                Restore = volume.Restore! with
                {
                    FailedAt = now, Error = FindFailure(state, volume)
                        ?? $"the restore of volume {failed.Name}, of the same tasks, has failed",
                },
            });
        }

        return parts.Exists(volume => !volume.Restore!.IsDownloaded) ? [] : parts.Select(volume => VolumeEdits.EndMove(state, volume) with
        {
            Reset = volume.Restore!.ToReset(), Restore = volume.Restore with { IsSwapping = true },
        });
    }

    /// <summary>Its data is in place, or another request has taken its place.</summary>
    private static bool HasEnded(OwnedVolume volume) => volume.Reset is { } reset
        ? reset.Origin.Kind != VolumeOriginKind.Restore
        : volume is not { Origin.Kind: VolumeOriginKind.Restore, IsActive: false };

    /// <summary>A primary that is down holds the tasks up anyway, so the restore waits for it too.</summary>
    private static string? FindFailure(ClusterState state, OwnedVolume volume) => volume switch
    {
        { Restore.Error: { } error } => error,
        { Reset: not null } => "another request has replaced the volume's data",
        { Restore.Node: { } id } when state.Nodes.GetValueOrDefault(id) is not { } node
            || (node.Status.State == NodeState.Down && id != volume.Primary) =>
            $"node {VolumeReasons.Hostname(state, id)}, which downloaded the snapshot, is down or was removed",
        _ => null,
    };
}
