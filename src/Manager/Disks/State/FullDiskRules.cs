using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Disks.State;

/// <summary>Decides where the volumes on a full disk can go. The leader's move and the advice of the problem both ask here.</summary>
internal static class FullDiskRules
{
    /// <summary>Ends the subject of a condition about a journal with a disk of its own. No task writes there.</summary>
    private const string JournalFolder = "/manager";

    /// <summary>The time from which the disk of the node's tasks or volumes has been full, by its clock; null: it is not.</summary>
    internal static DateTimeOffset? FullSince(Node node) => Since(node, ConditionTypes.DiskFull);

    /// <summary>The same for a disk that is full or nearly full. A few freed megabytes do not end that.</summary>
    internal static DateTimeOffset? ShortSince(Node node) => Since(node, ConditionTypes.DiskFull, ConditionTypes.DiskPressure);

    /// <summary>The standbys with free space to which the group can move without leaving any data behind, the newest copy first.</summary>
    internal static IEnumerable<Node> Targets(VolumeGroup group)
    {
        var (state, primary) = (group.State, group.Volumes[0].Primary);
        var copied = group.Volumes.Where(volume => volume.Policy.Copies > 0 && !volume.IsReplaceable).ToList();
        var canAllLeave = group.Volumes.All(volume => CanLeave(state, volume, primary)) && group.HasAllLocalVolumes;
        if (copied.Count == 0 || !canAllLeave)
            return [];
        return FailoverRules.Candidates(state, copied[0])
            .Where(NodeFit.TakesVolumes)
            .Where(node => group.IsAllowedOn(node))
            .Where(node => ShortSince(node) is null)
            .Where(node => copied.TrueForAll(volume => IsFit(state, volume, node.Id)));
    }

    private static bool CanLeave(ClusterState state, OwnedVolume volume, NodeId primary)
    {
        var isInPlace = volume.Primary == primary && volume.Reset is null;
        return isInPlace && volume.Follows(state) && volume.TakesWrites(state);
    }

    /// <summary>The copy's age does not count: the move sends the rest.</summary>
    private static bool IsFit(ClusterState state, OwnedVolume volume, NodeId standby)
    {
        var hasUsableCopy = volume.CopyOn(standby) is { Needs: null } && !volume.UnfitStandbys.Contains(standby);
        return hasUsableCopy && FailoverRules.FindMissingImage(state, volume, standby) is null;
    }

    private static DateTimeOffset? Since(Node node, params string[] types) => node.Status.Conditions
        .Where(condition => types.Contains(condition.Type) && !condition.Subject.EndsWith(JournalFolder, StringComparison.Ordinal))
        .Min(condition => (DateTimeOffset?)condition.Since);
}
