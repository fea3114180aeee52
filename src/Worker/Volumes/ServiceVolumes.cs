using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Worker.Volumes;

/// <summary>
/// Finds this host's volumes that are in use without a container: a service that is stopped, at zero or between two runs has none.
/// </summary>
public sealed class ServiceVolumes(VolumeStore store, TimeProvider time)
{
    /// <summary>Longer than an election.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private static readonly OnlyCopyQuery Prune = new(DataAct.Prune), Removal = new(DataAct.Prune) { IsByName = true };

    /// <summary>Whether the removal of the volume would take data from a service. The store itself refuses one with a container.</summary>
    public async Task<bool> HasDataOfServiceAsync(string name, CancellationToken stop) =>
        store.Find(name) is { } view && HasContent(view) && (await ListUsedAsync([view], stop)).Contains(name);

    /// <summary>The volumes that services would mount now.</summary>
    internal Task<HashSet<string>> ListUsedAsync(IEnumerable<VolumeView> volumes, CancellationToken stop) =>
        AskAsync(Removal, volumes, stop);

    /// <summary>Also the volumes that a rollback would mount, as for a prune.</summary>
    internal Task<HashSet<string>> ListNeededAsync(IEnumerable<VolumeView> volumes, CancellationToken stop) =>
        AskAsync(Prune, volumes, stop);

    /// <summary>A device's files outlast its volume, and a plugin's may not. An unlisted volume matters also when it is empty.</summary>
    private bool HasContent(VolumeView view)
    {
        if (!view.Volume.IsLocal || !DataVolumes.IsListed(view.Volume.Labels))
            return true;
        return view.Volume.IsDirectory && Directory.Exists(view.Mountpoint) && !store.FolderOf(view.Volume.Name).IsEmpty;
    }

    private async Task<HashSet<string>> AskAsync(OnlyCopyQuery query, IEnumerable<VolumeView> volumes, CancellationToken stop)
    {
        List<string> names = [.. volumes.Where(view => view is { Users.Count: 0, IsAnonymous: false }).Select(view => view.Volume.Name)];
        if (names.Count == 0)
            return [];
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            return [.. await store.OnlyCopies(query with { Volumes = names }, deadline.Token) ?? []];
        }
        catch (RpcException removed) when (removed.Status == RpcStatus.PermissionDenied)
        {
            return []; // the cluster has gone on without this node
        }
        catch (Exception silent) when (silent is RpcException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            // The node's own records decide, because a full disk may be the reason why no manager responds.
            return [.. names.Intersect(store.UsedByServices, StringComparer.Ordinal)];
        }
    }
}
