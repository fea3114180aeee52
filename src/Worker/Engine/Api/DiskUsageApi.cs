using Orchestrator.Linux;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>GET /system/df</c>: disk usage of images, containers, volumes and the build cache.</summary>
internal sealed class DiskUsageApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router) => router.Map("GET", "/system/df", Permission.ReadCluster, request =>
        request.Flag("totals") ? RespondWithTotalsAsync(request) : RespondAsync(request));

    /// <summary>Beyond Docker's API: the sums of the whole data root, in place of the lists.</summary>
    private async Task RespondWithTotalsAsync(ApiRequest request)
    {
        var inventory = new DiskInventory(parts.Containers, parts.Images, parts.Builds, parts.Volumes, parts.DataRoot)
        {
            LogArchive = parts.LogArchive,
        };
        var needs = new ImageNeeds(await parts.ServiceImages(request.Stop));
        var volumes = await parts.Volumes.ListPrunableAsync(parts.Containers.Claims.HasVolume, request.Stop);
        var items = await Task.Run(
            () => DiskInventory.Measure(DiskTotalsPlan.Order(inventory.ListAll(needs, volumes)), request.Stop), request.Stop);
        var disk = DiskCapacity.From(FileSystemUsage.Read(parts.DataRoot));
        await request.ReplyAsync(new DiskUsageReply { Totals = DiskTotalsPlan.Sum(items, disk.Bytes) });
    }

    private async Task RespondAsync(ApiRequest request)
    {
        var wanted = request.Queries("type");
        if (wanted.FirstOrDefault(w => w is not ("container" or "image" or "volume" or "build-cache")) is { } unknown)
            throw new ApiException(400, $"unknown object type: {unknown}; use container, image, volume or build-cache");
        bool Wants(string type) => wanted.Count == 0 || wanted.Contains(type);
        var containers = parts.Containers.List(new ContainerQuery { All = true });
        var stored = Wants("image") ? await parts.Images.ListAsync(request.Stop) : [];
        var (files, images) = (stored.Where(FileImages.HoldsFiles).ToList(), stored.Where(image => !FileImages.HoldsFiles(image)).ToList());
        var fileBytes = files.SelectMany(image => image.DiffIds).Distinct(StringComparer.Ordinal).Sum(parts.Images.Files.SizeOf);
        var layers = images.SelectMany(i => i.DiffIds.Distinct(StringComparer.Ordinal)).CountBy(d => d)
            .ToDictionary(StringComparer.Ordinal);
        await request.ReplyAsync(
            new DiskUsageReply
            {
                LayersSize = layers.Keys.Sum(parts.Images.LayerSize),
                Images = [.. images.Select(i => ImageResponses.Summary(i, request.Version) with
                {
                    SharedSize = i.DiffIds.Where(d => layers[d] > 1).Sum(parts.Images.LayerSize),
                    Containers = containers.Count(c => c.ImageId == i.Id),
                })],
                Containers = Wants("container") ? await parts.Containers.Content.WithSizesAsync(containers, request.Stop) : [],
                Volumes = Wants("volume") ? await Task.Run(() => ListVolumesAsync(request), request.Stop) : [],
                BuildCache = Wants("build-cache") ? [.. parts.Builds.BuildCache().Select(Row)] : [],
                StackFiles = files.Count > 0 ? new(files.Count, fileBytes) : null,
                TaskLogs = parts.LogArchive?.List() is [_, ..] logs ? new(logs.Count, logs.Sum(log => log.Bytes)) : null,
            });
    }

    private static BuildCacheRow Row(CacheEntry entry) => new()
    {
        Id = entry.Id,
        Type = entry.Type,
        Description = entry.Description,
        InUse = entry.InUse || entry.IsShared,
        Shared = entry.IsShared,
        Size = entry.Size,
        CreatedAt = entry.Created,
        LastUsedAt = entry.Used,
        UsageCount = 1,
    };

    /// <summary>
    /// Internal copies are listed as volumes, so that the sums of every client count them. Beyond Docker's API, <c>volume=NAME</c> selects
    /// a volume with its copies, and <c>size=0</c> measures nothing and asks no manager. Only a request with <c>volume</c>, which may be
    /// empty, gets unlisted volumes: the removal of a stack has to find them.
    /// </summary>
    private async Task<List<Volume>> ListVolumesAsync(ApiRequest request)
    {
        var (name, measures) = (request.Query("volume"), request.Flag("size", otherwise: true));
        var local = parts.Volumes.List().Where(view => view.Volume.IsLocal).ToList();
        var ofServices = measures ? await new ServiceVolumes(parts.Volumes, parts.Time).ListUsedAsync(local, request.Stop) : [];
        var own = local.Select(view => (Volume: VolumeApi.Show(view), Count: ofServices.Contains(view.Volume.Name) ? 1 : view.Users.Count));
        var copies = parts.Volumes.InternalCopies.List().Select(copy => (Volume: VolumeApi.Show(copy), Count: copy.IsInUse ? 1 : 0));
        return
        [
            .. from used in own.Concat(copies)
               let volume = used.Volume
               where name is not null || DataVolumes.IsListed(volume.Labels)
               where string.IsNullOrEmpty(name) || volume.Name == name || VolumeCopyNames.FindOriginal(volume) == name
               select volume with
               {
                   Mountpoint = parts.Volumes.FindSharedMount(volume.Name) ?? volume.Mountpoint,
                   UsageData = new(measures ? TreeSize.Measure(volume.Mountpoint, request.Stop) : -1, used.Count),
               },
        ];
    }
}
