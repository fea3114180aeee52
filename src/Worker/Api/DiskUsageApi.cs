using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Build.Caches;
using Orchestrator.Worker.Containers;

namespace Orchestrator.Worker.Api;

/// <summary><c>GET /system/df</c>: disk usage of images, containers, volumes and the build cache.</summary>
internal sealed class DiskUsageApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router) => router.Map("GET", "/system/df", Permission.ReadCluster, RespondAsync);

    private async Task RespondAsync(ApiRequest request)
    {
        var wanted = request.Queries("type");
        if (wanted.FirstOrDefault(w => w is not ("container" or "image" or "volume" or "build-cache")) is { } unknown)
            throw new ApiException(400, $"unknown object type: {unknown}; use container, image, volume or build-cache");
        bool Wants(string type) => wanted.Count == 0 || wanted.Contains(type);
        var containers = parts.Containers.List(new ContainerQuery { All = true });
        var images = Wants("image") ? await parts.Images.ListAsync(request.Stop) : [];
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
                Volumes = Wants("volume") ? await VolumesAsync(request.Stop) : [],
                BuildCache = Wants("build-cache") ? [.. parts.Builds.BuildCache().Select(Row)] : [],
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

    private async Task<IReadOnlyList<Volume>> VolumesAsync(CancellationToken stop)
    {
        var all = new List<Volume>();
        foreach (var view in parts.Volumes.List().Where(v => v.Volume.IsLocal))
        {
            all.Add(VolumeApi.Show(view) with
            {
                UsageData = new VolumeUsage(await parts.Volumes.SizeAsync(view.Volume.Name, stop), view.Users.Count),
            });
        }

        return all;
    }
}
