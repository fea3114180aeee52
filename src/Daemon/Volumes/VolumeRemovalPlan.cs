using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Daemon.Volumes;

/// <summary>The node on which a volume is removed, or the reason why on none. With neither, no node is known to have it.</summary>
/// <param name="IsConflict">False: the name counts as not found, which a forced removal ignores.</param>
internal sealed record VolumeRemoval(NodeId? Node = null, string? Reason = null, bool IsConflict = false);

/// <summary>
/// Decides which volume a name means that the manager's own host does not have. Only a volume of the cluster can be meant: a
/// script that clears its host's volume <c>cache</c> must not delete that of another node.
/// </summary>
internal static class VolumeRemovalPlan
{
    internal static VolumeRemoval Plan(ClusterState state, string name, IReadOnlyList<NodeStorage> nodes)
    {
        // A pass over the records, once for each request.
        var recorded = state.Volumes.Values.SelectMany(volume => volume.FormerCopies).Where(copy => copy.KeptAs == name)
            .Select(copy => copy.Node).Concat(state.Volumes.GetValueOrDefault(name) is { } owned ? [owned.Primary] : []).ToHashSet();
        var holders = nodes.Where(node => node.Usage is null ? recorded.Contains(node.NodeId) : Find(node) is not null).ToList();
        var silent = nodes.Where(node => node.Usage is null).Except(holders).ToList();
        if (holders.Count == 0)
            return new(Reason: silent.Count == 0 ? null : $"{Names(silent)} did not respond");
        var advice = $"it is on {Names(holders)}: name the node with \"orch volume rm --node NODE {name}\"";
        if (!holders.Exists(node => recorded.Contains(node.NodeId) || VolumeCopyNames.IsOfCluster(Find(node)!)))
            return new(Reason: advice);
        if (holders is not [var only])
            return Conflict(advice);
        if (silent.Count > 0 && !recorded.Contains(only.NodeId))
            return Conflict($"{Names(silent)} did not respond, and may have that name too; {advice}");
        return OnlyCopies.DroppedBy(state, only.NodeId, new(DataAct.Prune) { Volumes = [name] }).Volumes.Count > 0
            ? Conflict($"volume is in use by a service or its previous version; {advice}")
            : new(only.NodeId);

        Volume? Find(NodeStorage node) => node.Usage?.Volumes.FirstOrDefault(volume => volume.Name == name);
    }

    private static VolumeRemoval Conflict(string reason) => new(Reason: reason, IsConflict: true);

    private static string Names(List<NodeStorage> nodes) =>
        string.Join(", ", nodes.Select(node => node.Hostname).Order(StringComparer.Ordinal));
}
