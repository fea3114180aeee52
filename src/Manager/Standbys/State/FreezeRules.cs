using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys.State;

/// <summary>
/// Predicts freezes. A primary gets its lease from the leader or from all standbys, so it freezes when the quorum and one standby are
/// lost together. What-if, the problems, the deploy's warning and the waiver of a lease all ask here.
/// </summary>
internal static class FreezeRules
{
    /// <summary>Whether the loss of any one manager ends the quorum.</summary>
    internal static bool NeedsEveryManager(ClusterState state) => state.NodeIndex.Managers.Count < 3;

    /// <summary>The standby that the primary needs for its lease; null if the primary can lose any standby.</summary>
    internal static NodeId? FindVitalStandby(ClusterState state, OwnedVolume volume) => NeedsEveryManager(state)
        ? volume.Standbys.Where(state.NodeIndex.Managers.ContainsKey).Select(node => (NodeId?)node).FirstOrDefault()
        : null;

    /// <summary>The volumes in use on other nodes that freeze while these nodes and the quorum are lost.</summary>
    internal static List<OwnedVolume> ListFrozen(ClusterState state, IReadOnlyList<NodeId> lost) =>
    [
        .. from name in lost.SelectMany(state.VolumeIndex.OnNode).Distinct(StringComparer.Ordinal)
           let volume = state.Volumes[name]
           where volume.NeedsLease && volume.IsUsed && volume.Standbys.Any(lost.Contains)
           where !lost.Contains(volume.Primary) && volume.PrimaryIfUp(state) is not null
           select volume,
    ];
}
