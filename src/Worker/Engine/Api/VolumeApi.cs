using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>/volumes</c>: this host's volumes and, on a manager, the cluster volumes. The host's are looked up first.</summary>
internal sealed class VolumeApi(EngineDependencies parts)
{
    private IClusterVolumes Cluster => parts.ClusterVolumes() ?? throw new ApiException(503, "cluster volumes need a manager of a swarm");

    private ServiceVolumes Services => new(parts.Volumes, parts.Time);

    internal void Map(ApiRouter router)
    {
        router.MapFault(Translate);
        router.Map("GET", "/volumes", Permission.ReadStack, ListAsync);
        router.Map("POST", "/volumes/create", Permission.Admin, CreateAsync);
        router.Map("POST", "/volumes/prune", Permission.Admin, PruneAsync);
        router.Map("GET", "/volumes/{name}", Permission.ReadStack, InspectAsync);
        router.Map("DELETE", "/volumes/{name}", Permission.Deploy, RemoveAsync);
        router.Map("PUT", "/volumes/{name}", Permission.Admin, UpdateAsync);
    }

    internal static Volume Show(VolumeView view) => new()
    {
        Name = view.Volume.Name,
        Driver = view.Volume.Driver,
        Scope = view.Volume.Scope,
        Mountpoint = view.Mountpoint,
        CreatedAt = view.Volume.Created,
        Labels = view.Volume.Labels,
        Options = view.Volume.Options,
    };

    internal static Volume Show(InternalCopy copy) => new() { Name = copy.Name, Mountpoint = copy.Folder, CreatedAt = copy.Modified };

    private static ApiException? Translate(Exception failure) => failure is not VolumeException volume ? null : new(
        volume.Fault switch
        {
            VolumeFault.NotFound => 404,
            VolumeFault.Conflict => 409,
            VolumeFault.Invalid => 400,
            _ => 500,
        },
        volume.Message, volume.Problems, volume);

    private static bool IsVisible(ApiRequest request, Volume volume) =>
        request.Deployer?.Sees(volume.Labels.GetValueOrDefault(StackSpec.NamespaceLabel)) != false;

    /// <summary>The data of a shared folder is read-only for the host.</summary>
    private Volume ShowForWriters(VolumeView view) =>
        Show(view with { Mountpoint = parts.Volumes.FindSharedMount(view.Volume.Name) ?? view.Mountpoint });

    private async Task ListAsync(ApiRequest request)
    {
        var filters = request.Filters("dangling", "driver", "label", "name");
        var wanted = new VolumeFilter
        {
            Dangling = filters.Boolean("dangling"), Names = filters["name"], Drivers = filters["driver"], Labels = filters["label"],
        };
        var (volumes, warnings) = await parts.Volumes.ListAllAsync(request.Stop);
        if (wanted.Dangling is not null)
            wanted = wanted with { OfServices = await Services.ListNeededAsync(volumes, request.Stop) };
        var ofCluster = parts.ClusterVolumes() is { } cluster ? await cluster.ListAsync(filters, request.Stop) : [];
        var visible = volumes.Where(wanted.Fits).Select(ShowForWriters).Where(volume => DataVolumes.IsListed(volume.Labels))
            .Concat(ofCluster).Where(volume => IsVisible(request, volume));
        await request.ReplyAsync(new VolumeListReply { Volumes = [.. visible], Warnings = warnings });
    }

    private async Task CreateAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<VolumeCreateRequest>();
        if (wanted.ClusterVolumeSpec is null)
            await request.ReplyAsync(Show(await parts.Volumes.CreateAsync(wanted, request.Stop)), 201);
        else if (parts.Volumes.Find(wanted.Name) is null)
            await request.ReplyAsync(await Cluster.CreateAsync(wanted, request), 201);
        else
            throw new ApiException(409, $"this host has a volume {wanted.Name} of its own: give the cluster volume another name");
    }

    private async Task UpdateAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        if (parts.Volumes.Find(name) is not null)
            throw new ApiException(501, $"only cluster volumes can be changed, and {name} is a volume of this host");
        await Cluster.UpdateAsync(name, request);
        await request.ReplyAsync(200);
    }

    private async Task InspectAsync(ApiRequest request)
    {
        var name = request.Argument("name");
        var volume = await parts.Volumes.FindAsync(name, request.Stop) is { } own ? ShowForWriters(own)
            : parts.Volumes.InternalCopies.Find(name) is { } copy ? Show(copy)
            : parts.ClusterVolumes() is { } cluster ? await cluster.FindAsync(name, request.Stop)
            : null;
        await request.ReplyAsync(volume is not null && IsVisible(request, volume) ? volume : throw VolumeException.NotFound(name));
    }

    /// <summary>The daemon serves deployers before this, because only the cluster knows which volumes are theirs.</summary>
    private async Task RemoveAsync(ApiRequest request)
    {
        if (request.Deployer is not null)
            throw new ApiException(403, $"only an admin can delete volume {request.Argument("name")}");
        if (parts.Volumes.InternalCopies.Find(request.Argument("name")) is { } copy)
            await parts.Volumes.InternalCopies.RemoveAsync(new RemovalOrder(copy.Name));
        else
            await RemoveVolumeAsync(request);
        await request.ReplyAsync(204);
    }

    private async Task RemoveVolumeAsync(ApiRequest request)
    {
        try
        {
            var name = request.Argument("name");
            if (parts.Volumes.Find(name) is not null || parts.ClusterVolumes() is not { } cluster
                || !await cluster.TryRemoveAsync(name, request))
                await parts.Volumes.RemoveAsync(new RemovalOrder(name), request.Stop);
        }
        catch (VolumeException e) when (e.Fault != VolumeFault.Conflict && request.Flag("force"))
        {
            // With force, a missing volume is not an error, and one whose plugin cannot remove it is forgotten.
            if (parts.Volumes.Find(request.Argument("name")) is { Volume.IsLocal: true })
                throw;
            await parts.Volumes.ForgetAsync(request.Argument("name"), request.Stop);
        }
    }

    private async Task PruneAsync(ApiRequest request)
    {
        var filters = request.Filters("all", "label", "label!");
        var (removed, bytes) = await parts.Volumes.PruneAsync(
            filters.Boolean("all") ?? false, new VolumeFilter { Labels = filters["label"], NotLabels = filters["label!"] },
            parts.Containers.Claims.HasVolume, request.Stop);
        parts.Events.PublishPrune("volume", bytes);
        await request.ReplyAsync(new VolumePruneReply { VolumesDeleted = removed, SpaceReclaimed = bytes });
    }
}
