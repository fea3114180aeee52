using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>Lists and prunes the build cache: results of steps, folders of <c>RUN --mount=type=cache</c>, and build contexts.</summary>
internal sealed class BuildCachePruner(ImageStorage content, BuildStorage storage)
{
    /// <summary>The oldest step first.</summary>
    internal IReadOnlyList<CacheEntry> List()
    {
        var shared = PartsOfImages();
        CacheEntry Step(string key, CachedStep step) =>
            new(key, "regular", "", content.Layers.SizeOf(step.DiffId!))
            {
                Created = step.Created, Used = step.Used, IsShared = shared.Contains(step.DiffId!),
                Paths = [content.Layers.FolderOf(step.DiffId!), content.Blobs.PathOf(step.Blob!)],
            };
        CacheEntry Context(CachedContext context) =>
            new(Path.GetFileName(context.Folder), "source.local", "a build context", context.Size)
            {
                Created = context.Used, Used = context.Used, Paths = [context.Folder],
            };
        var steps = storage.Cache.Steps.Where(s => s.Value.DiffId is not null);
        return
        [
            .. steps.OrderBy(s => s.Value.Created).ThenBy(s => s.Key, StringComparer.Ordinal).Select(s => Step(s.Key, s.Value)),
            .. storage.CacheMounts.All,
            .. storage.Contexts.All.Select(Context),
        ];
    }

    /// <summary>
    /// Removes the entries that no build uses and that were last used until then. Returns the freed bytes. With limits, it removes only as
    /// much as they demand: the least recently used entry first, and no step that an image has.
    /// </summary>
    internal long Prune(DateTimeOffset until, CacheLimits limits)
    {
        HashSet<string> staying = [];
        if (limits != default)
        {
            var fitting = limits.Until(List(), new DriveInfo(content.Blobs.Root).AvailableFreeSpace);
            if (fitting == DateTimeOffset.MinValue)
                return 0;
            (until, staying) = (fitting < until ? fitting : until, PartsOfImages());
        }

        storage.Cache.Clear((key, step) => step.Used <= until && !staying.Contains(key) && !staying.Contains(step.DiffId ?? ""));
        return storage.Contexts.Clear(until) + storage.CacheMounts.Clear(until) + content.Collect();
    }

    /// <summary>Prunes to the daemon's limits, or to the default ones if it has none.</summary>
    internal long Trim(CacheLimits limits)
    {
        var disk = new DriveInfo(content.Blobs.Root).TotalSize;
        if (limits == default)
            limits = CacheLimits.DefaultFor(disk);
        if (limits == default)
            return 0; // some file systems do not report a size

        // Steps with little or no content count for nothing in the limits, but each takes blocks and inodes.
        var staying = PartsOfImages();
        var excess = storage.Cache.Steps.Where(step => !staying.Contains(step.Key) && !staying.Contains(step.Value.DiffId ?? ""))
            .OrderByDescending(step => step.Value.Used).Skip(CacheLimits.MaxStepsFor(disk)).Select(step => step.Key)
            .ToHashSet(StringComparer.Ordinal);
        storage.Cache.Clear((key, _) => excess.Contains(key));
        return (excess.Count > 0 ? content.Collect() : 0) + Prune(DateTimeOffset.MaxValue, limits);
    }

    /// <summary>
    /// Removes the cache of previews when the last image that was built for one has gone. Until then it serves the next push and the next
    /// pull request. Returns the freed bytes.
    /// </summary>
    internal long ClearPreviews()
    {
        var built = content.Deployed.ListForPreviews(); // before the catalog, because an image is marked after it is listed there
        if (built.Count == 0)
            return 0;
        var gone = built.FindAll(id => !content.Catalog.State.Images.ContainsKey(id));
        var freed = 0L;
        if (gone.Count == built.Count)
        {
            storage.Cache.Clear((_, step) => step.IsForPreviews);
            freed = storage.Contexts.ClearPreviews() + storage.CacheMounts.ClearPreviews() + content.Collect();
        }

        gone.ForEach(content.Deployed.UnmarkForPreviews); // last, so that a crash leaves the work to the next call
        return freed;
    }

    /// <summary>Diff IDs and keys of steps. Without a step's time, the same build would give an image with another ID.</summary>
    private HashSet<string> PartsOfImages() => content.Catalog.State.Images.Values.SelectMany(i => i.Images)
        .SelectMany(i => i.Document.Rootfs.DiffIds.Concat((i.Document.History ?? []).Select(entry => entry?.Step).OfType<string>()))
        .ToHashSet(StringComparer.Ordinal);
}
