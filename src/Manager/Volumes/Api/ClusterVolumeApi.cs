using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Api;

/// <summary>The cluster volumes below <c>/volumes</c>, and <c>POST /orch/cluster-volumes/{name}/release</c>.</summary>
public sealed class ClusterVolumeApi(ISwarmNode node, TimeProvider time) : IClusterVolumes
{
    /// <summary>A request waits this long for the plugin, so that its client gets the plugin's error. The leader goes on.</summary>
    private static readonly TimeSpan PluginTimeout = TimeSpan.FromSeconds(10);

    private readonly ClusterAccess access = new(node, time);

    public void Map(ApiRouter router) => router.Map("POST", "/orch/cluster-volumes/{name}/release", Permission.Admin, async request =>
    {
        var volume = await RequireAsync(request.Argument("name"), request.Stop);
        await access.ProposeAsync(new ReleaseClusterVolume(volume.Id) { At = access.Now }, request);
        await request.ReplyAsync(200);
    });

    public async Task<IReadOnlyList<Volume>> ListAsync(ApiFilters filters, CancellationToken stop)
    {
        var (state, dangling) = (await ReadAsync(stop), filters.Boolean("dangling"));
        return
        [
            .. state.ClusterVolumes.Values.Where(volume =>
                    filters.Any("name", name => volume.Name.Contains(name, StringComparison.Ordinal))
                    && filters.Any("driver", driver => ClusterMounts.IsSamePlugin(driver, volume.Request.Driver))
                    && filters.Labels("label", volume.Request.Labels)

                    // Scripts remove what this filter lists. Such a script must not reach the data of the whole cluster.
                    && dangling != true)
                .Select(volume => Show(state, volume)),
        ];
    }

    public async Task<Volume?> FindAsync(string reference, CancellationToken stop)
    {
        var state = await ReadAsync(stop);
        return ClusterVolumeRules.Find(state, reference) is { } volume ? Show(state, volume) : null;
    }

    public async Task<Volume> CreateAsync(VolumeCreateRequest wanted, ApiRequest request)
    {
        var id = ClusterAccess.NewId();
        await access.ProposeAsync(new CreateClusterVolume(id, wanted) { At = access.Now }, request);
        var state = await WaitAsync(id, volume => volume is not { Info: null, Error: null }, request.Stop);
        return state.ClusterVolumes.TryGetValue(id, out var made)
            ? Show(state, made)
            : throw new ApiException(409, $"cluster volume {wanted.Name} was removed while it was created");
    }

    public async Task UpdateAsync(string reference, ApiRequest request)
    {
        var volume = await RequireAsync(reference, request.Stop);
        var version = request.Number("version");
        var wanted = await request.BodyAsync<VolumeUpdateRequest>();
        await access.ProposeAsync(new UpdateClusterVolume(volume.Id, version, wanted.Spec ?? new()) { At = access.Now }, request);
    }

    public async Task<bool> TryRemoveAsync(string reference, ApiRequest request)
    {
        if (ClusterVolumeRules.Find(await ReadAsync(request.Stop), reference) is not { } volume)
            return false;
        await access.ProposeAsync(new RemoveClusterVolume(volume.Id, request.Flag("force")) { At = access.Now }, request);
        var state = await WaitAsync(
            volume.Id, left => left is null || ClusterVolumeRules.DescribeProblem(access.State, left) is not null, request.Stop);
        return state.ClusterVolumes.GetValueOrDefault(volume.Id) is { } kept
            && ClusterVolumeRules.DescribeProblem(state, kept) is { } problem
            ? throw ApiException.NeedsForce(
                500, $"{problem}. Its removal continues", "With --force the cluster forgets it, and its data stays")
            : true;
    }

    internal static Volume Show(ClusterState state, StoredClusterVolume volume) => new()
    {
        Name = volume.Name, Driver = volume.Request.Driver, Scope = "global", CreatedAt = volume.CreatedAt,
        Labels = volume.Request.Labels, Options = volume.Request.DriverOpts,
        ClusterVolume = new()
        {
            Id = volume.Id, Version = volume.Version, CreatedAt = volume.CreatedAt, UpdatedAt = volume.UpdatedAt, Spec = volume.Spec,
            Info = volume.Info, PendingDelete = volume.PendingDelete, Error = ClusterVolumeRules.DescribeProblem(state, volume),
            PublishStatus =
            [
                .. volume.Publications.Select(p => new VolumePublishStatus
                {
                    NodeId = p.NodeId, State = p.State, PublishContext = p.Context!,
                }),
            ],
        },
    };

    /// <summary>The routes also serve this host's own volumes, so they ask the leader only if there are cluster volumes.</summary>
    private async Task<ClusterState> ReadAsync(CancellationToken stop)
    {
        try
        {
            if (access.StateOrNone is { ClusterVolumes.Count: > 0 })
                await access.FreshAsync(stop);
        }
        catch (ClusterUnavailableException)
        {
            // Without a leader the volumes are shown as they were last known.
        }

        return access.StateOrNone ?? ClusterState.Empty;
    }

    private async Task<StoredClusterVolume> RequireAsync(string reference, CancellationToken stop)
    {
        await access.FreshAsync(stop);
        return ClusterVolumeRules.Find(access.State, reference) ?? throw new ApiException(404, $"no such cluster volume: {reference}");
    }

    /// <summary>Returns the first state in which the volume, or its absence, is as wanted, or the newest one after the timeout.</summary>
    private async Task<ClusterState> WaitAsync(string id, Func<StoredClusterVolume?, bool> isDone, CancellationToken stop)
    {
        var cluster = access.Manager.Cluster;
        using var deadline = new Deadline(PluginTimeout, time, stop);
        try
        {
            var changes = cluster.WatchAsync(deadline.Token);
            if (cluster.Current is var current && isDone(current.ClusterVolumes.GetValueOrDefault(id)))
                return current;
            await foreach (var change in changes)
            {
                if (isDone(change.State.ClusterVolumes.GetValueOrDefault(id)))
                    return change.State;
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The plugin takes longer, and the volume shows its state.
        }
        finally
        {
            await deadline.CancelAsync();
        }

        return cluster.Current;
    }
}
