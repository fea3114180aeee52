using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Leadership;

/// <summary>The rows of <see cref="KeyPlan"/> for <see cref="AffinityRules"/>.</summary>
internal static class AffinityKeyPlan
{
    internal static void Add(List<WorkKey> keys, ClusterState before, ClusterState after)
    {
        if (!AffinityRules.AreUsed(before) && !AffinityRules.AreUsed(after))
            return;
        var changed = after.Services.ChangesSince(before.Services)
            .Where(change => !ReferenceEquals(change.Before?.Spec, change.After?.Spec)
                || change.Before?.PendingDelete != change.After?.PendingDelete)
            .SelectMany(change => (Service?[])[change.Before, change.After]);
        var moved = after.Tasks.ByService.ChangesSince(before.Tasks.ByService)
            .Where(change => !ReferenceEquals(change.Before?.LiveByNode, change.After?.LiveByNode))
            .Select(change => after.Services.GetValueOrDefault(change.Key));
        foreach (var service in changed.Concat(moved).OfType<Service>())
        {
            if (!AffinityRules.Concern(before, service) && !AffinityRules.Concern(after, service))
                continue;
            keys.Add(new ResourceKey(Resource.Capacity));
            keys.AddRange(AffinityRules.ListFollowers(after, service).Select(follower => new SlotRangeKey(follower.Id)));
        }

        // The volumes of a service that a rule begins to name have to watch their standbys' nodes.
        foreach (var (name, _, _) in after.ServiceIndex.ByAffinity.ChangesSince(before.ServiceIndex.ByAffinity))
        {
            if (after.ServiceIndex.Named(name.Name) is { } named)
                keys.AddRange(after.VolumeIndex.UsedBy(named.Id).Select(volume => new VolumeKey(volume)));
        }

        // A task follows only to a node that takes tasks.
        if (after.Nodes.ChangesSince(before.Nodes).Any(change => change.Before?.TakesTasks != change.After?.TakesTasks))
            keys.AddRange(after.ServiceIndex.ByAffinity.Keys.Select(key => new SlotRangeKey(key.Service)));
    }
}
