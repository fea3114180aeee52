using Microsoft.Extensions.Logging;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// Removes what the cluster no longer names, however empty the disk is: the built images and sent files of removed stacks and of versions
/// that have left all histories, the logs of removed services, and the build cache of previews. Used by one loop.
/// </summary>
internal sealed class HistoryCleanup(WorkerHost host, ClusterImagesCall askCluster, TimeProvider time, ILogger log)
{
    private const string Reason = "clean-up: no service and no history names it";

    /// <summary>The interval doubles up to this multiple while the images stay the same, because every node asks the managers.</summary>
    private const int MaxSlowdown = 8;

    private static readonly TimeSpan MaxFirstInterval = TimeSpan.FromMinutes(2);

    private CatalogState? seen;
    private long askedAt = time.GetTimestamp();
    private int slowdown = 1;

    private ImageStorage Content => host.Images.Content;

    internal async Task StepAsync(TimeSpan minAge, bool isDiskFilling, CancellationToken stop)
    {
        if (isDiskFilling || !ReferenceEquals(seen, Content.Catalog.State))
            (seen, slowdown) = (Content.Catalog.State, 1);
        if (time.GetElapsedTime(askedAt) < (minAge < MaxFirstInterval ? minAge : MaxFirstInterval) * slowdown)
            return;
        (askedAt, slowdown) = (time.GetTimestamp(), Math.Min(2 * slowdown, MaxSlowdown));
        await RemoveUnnamedAsync(minAge, stop);
        if (await host.Builds.ClearPreviewCacheAsync(stop) is > 0 and var freed)
            log.PreviewCacheCleared(freed);
    }

    private async Task RemoveUnnamedAsync(TimeSpan minAge, CancellationToken stop)
    {
        // Both are listed before the managers are asked, so the response is newer than they are.
        var (images, services) = (ListImages(minAge), host.LogArchive.ListServices());
        if (images.Count + services.Count == 0
            || await askCluster(isShortOfSpace: false, stop) is not { IsFromManager: true, Needed: { } needed } cluster)
            return;
        if (cluster.Services is { } existing)
            host.LogArchive.Remove(services.Except(existing, StringComparer.Ordinal));
        var kept = needed.Select(name => Content.Find(name)?.Id).ToHashSet(StringComparer.Ordinal);
        foreach (var image in images.Where(image => !kept.Contains(image.Id)))
        {
            if (await Task.Run(() => new ImageRemoval(Content).RemoveUnchanged(image, () => host.Containers.Claims.Images, Reason), stop))
                log.ImageCleanedUp(image.Names is [var name, ..] ? name : image.Id, Reason);
        }
    }

    private List<ImageSnapshot> ListImages(TimeSpan minAge)
    {
        // The layers of a damaged image would look unused.
        if (!host.Images.Damaged.IsEmpty)
            return [];
        var marks = Content.Deployed.List(); // before the catalog, because an image is marked after it is listed there
        var (state, now, images) = (Content.Catalog.State, time.GetUtcNow(), new List<ImageSnapshot>());
        foreach (var mark in marks)
        {
            var image = new ImageSnapshot(mark.ImageId, state.NamesOf(mark.ImageId), default);
            if (!state.Images.ContainsKey(image.Id))
                Content.Deployed.Remove(image.Id);
            else if (Content.Use.LastOf(image.Id) is var used && Content.HoldersOf(image.Id).IsEmpty
                && ObsoleteImagePlan.MayRemove(image, ObsoleteImagePlan.WithoutKeptTags(state, mark), now - used, minAge))
                images.Add(image with { LastUsed = used });
        }

        return images;
    }
}
