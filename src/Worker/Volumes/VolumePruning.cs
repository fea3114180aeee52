using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes;

/// <summary>Removes the volumes that neither a container nor the cluster needs.</summary>
internal static class VolumePruning
{
    /// <summary>Returns the removed volumes without those of placements, and how many bytes were freed.</summary>
    /// <param name="named">Whether volumes with a name given by the user are removed as well; otherwise only anonymous ones.</param>
    /// <param name="isClaimed">Whether a task that is about to start needs the volume.</param>
    /// <exception cref="VolumeException">No manager says which named volumes its services need. Nothing was removed.</exception>
    internal static async Task<(IReadOnlyList<string> Removed, long Bytes)> PruneAsync(
        this VolumeStore store, bool named, VolumeFilter filter, Func<string, bool> isClaimed, CancellationToken stop)
    {
        var unused = ListUnused(store, named, filter, isClaimed);
        var (removed, bytes) = (new List<string>(), 0L);
        foreach (var name in unused.Except(await FindNeededAsync(store, unused, stop), StringComparer.Ordinal))
        {
            var size = await store.SizeAsync(name, stop);
            var isListed = DataVolumes.IsListed(store.Find(name)?.Volume.Labels);
            if (IsHeld(store, name, isClaimed) || !await store.RemoveUnusedAsync(new RemovalOrder(name), stop))
                continue;
            if (isListed)
                removed.Add(name);
            bytes += size;
        }

        return (removed, bytes);
    }

    /// <summary>The volumes that a prune of all, without filters, would remove.</summary>
    internal static async Task<IReadOnlyCollection<string>> ListPrunableAsync(
        this VolumeStore store, Func<string, bool> isClaimed, CancellationToken stop)
    {
        var unused = ListUnused(store, named: true, new(), isClaimed);
        try
        {
            return [.. unused.Except(await FindNeededAsync(store, unused, stop), StringComparer.Ordinal)];
        }
        catch (VolumeException)
        {
            return []; // such a prune is refused
        }
    }

    private static List<string> ListUnused(VolumeStore store, bool named, VolumeFilter filter, Func<string, bool> isClaimed) =>
        [.. VolumePrunePlan.Build(store.List(), named, filter).Where(name => !IsHeld(store, name, isClaimed))];

    private static bool IsHeld(VolumeStore store, string name, Func<string, bool> isClaimed) =>
        isClaimed(name) || store.Guards.GetValueOrDefault(name) is { IsInUse: true } || store.Find(name)?.Volume.Kept is not null;

    private static async Task<IEnumerable<string>> FindNeededAsync(VolumeStore store, List<string> unused, CancellationToken stop)
    {
        var names = unused.FindAll(name => store.Find(name) is { IsAnonymous: false });
        try
        {
            // Managers that were restored from a backup may know neither the record nor the service of a volume that has lost its owner.
            return names.Count > 0 && await store.OnlyCopies(new(DataAct.Prune) { Volumes = names }, stop) is { } needed
                ? needed.Concat(names.Where(name => store.Find(name)?.Volume.FormerOwner is not null))
                : [];
        }
        catch (RpcException failure)
        {
            throw new VolumeException(
                VolumeFault.Conflict,
                $"no volume was removed, because no manager says which ones services need ({failure.Detail}): use \"orch volume rm\"",
                failure);
        }
    }
}
