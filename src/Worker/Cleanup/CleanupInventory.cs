using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Cleanup;

/// <summary>Lists what takes the space of the data root.</summary>
internal sealed class CleanupInventory(WorkerHost host, string dataRoot, TimeProvider time)
{
    /// <summary>Measuring the volumes reads all their directories.</summary>
    private static readonly TimeSpan VolumesInterval = TimeSpan.FromMinutes(30);

    private (long At, IReadOnlyList<(string Subject, long Bytes)> Shares)? volumes;

    private ImageStorage Content => host.Images.Content;

    /// <param name="needed">The names of the images of services; null: not known.</param>
    internal List<CleanupItem> List(IReadOnlyCollection<string>? needed, TimeSpan minAge)
    {
        var (state, usedSince) = (Content.Catalog.State, time.GetUtcNow() - minAge);
        var (inUse, neededIds) = (IdsOf(host.Containers.Claims.Images), needed is null ? null : IdsOf(needed));
        inUse.UnionWith(Content.Holders.All.Select(holder => holder.ImageId));
        var names = state.Names.ToLookup(name => name.Value, name => name.Key, StringComparer.Ordinal);
        var images =
            from image in state.Images.Values
            let seen = new ImageSnapshot(image.Id, [.. names[image.Id]], Content.Use.LastOf(image.Id))
            select new CleanupItem(seen.LastUsed, PartsOf(image))
            {
                Image = seen, Kept = CleanupPlan.Judge(seen, inUse, neededIds, usedSince),
            };

        // A step's layer is on the disk twice: as a blob, and unpacked.
        var cache =
            from entry in host.Builds.BuildCache()
            where !entry.IsShared
            select new CleanupItem(entry.Used, [(entry.Id, entry.Type == "regular" ? 2 * entry.Size : entry.Size)])
            {
                Kept = entry.InUse ? KeepReason.InUse
                    : host.Settings.BuildCache is null ? KeepReason.CacheSettings
                    : entry.Used > usedSince ? KeepReason.Recent
                    : null,
            };
        return [.. images, .. cache];
    }

    /// <summary>The data that the clean-up never removes.</summary>
    internal async Task<IReadOnlyList<(string Subject, long Bytes)>> OthersAsync(CancellationToken stop)
    {
        if (volumes is not { } known || time.GetElapsedTime(known.At) >= VolumesInterval)
            volumes = (time.GetTimestamp(), await Task.Run(() => MeasureVolumes(stop), stop));
        var logs = host.Containers.Snapshots().Select(one => (one.Container.Name, Bytes: LogBytes(one.Id))).ToList();
        var ofImages = Content.Catalog.State.Images.Values.SelectMany(image => image.Blobs).ToHashSet(StringComparer.Ordinal);
        var registry = Directory.Exists(Path.Combine(Content.RegistryBlobs.Root, "blobs")) ? Content.RegistryBlobs.All() : [];
        return
        [
            .. volumes.Value.Shares,
            ($"logs of containers (most by {logs.OrderByDescending(log => log.Bytes).FirstOrDefault().Name})", logs.Sum(log => log.Bytes)),
            ("copies for the cluster's registry", registry.Where(blob => !ofImages.Contains(blob.Digest)).Sum(blob => blob.Size)),
        ];
    }

    private List<(string Subject, long Bytes)> MeasureVolumes(CancellationToken stop)
    {
        var local = host.Volumes.List().Where(view => view.Volume.IsLocal).ToLookup(view => view.Volume.Kept is not null);
        return
        [
            ("volumes", local[false].Sum(view => TreeSize.Measure(view.Mountpoint, stop))),
            Sum("former copies of volumes", local[true].Select(view => (view.Volume.Name, view.Mountpoint))),
            Sum("standby copies and bases of backups", host.Volumes.InternalCopies.List().Select(copy => (copy.Name, copy.Folder))),
        ];

        (string, long) Sum(string subject, IEnumerable<(string Name, string Folder)> copies)
        {
            var sizes = copies.Select(copy => (copy.Name, Bytes: TreeSize.Measure(copy.Folder, stop))).OrderBy(copy => copy.Bytes).ToList();
            return ($"{subject} (most by {sizes.LastOrDefault().Name})", sizes.Sum(copy => copy.Bytes));
        }
    }

    private HashSet<string> IdsOf(IEnumerable<string> names) =>
        names.Select(name => Content.Find(name)?.Id).OfType<string>().ToHashSet(StringComparer.Ordinal);

    private List<(string Key, long Bytes)> PartsOf(StoredImage image) =>
    [
        .. image.Images.SelectMany(one => one.Layers).Select(layer => (layer.Digest, layer.Size)),
        .. image.Document.Rootfs.DiffIds.Where(Content.Layers.Has).Select(diffId => ($"unpacked {diffId}", Content.Layers.SizeOf(diffId))),
    ];

    private long LogBytes(string container)
    {
        var directory = new ContainerDirectory(Path.Combine(dataRoot, "containers"), container);
        try
        {
            return new[] { directory.Log, directory.LocalLog }.Where(File.Exists)
                .SelectMany(log => Directory.GetParent(log)!.GetFiles(Path.GetFileName(log) + "*")).Sum(file => file.Length);
        }
        catch (Exception removed) when (removed is DirectoryNotFoundException or FileNotFoundException)
        {
            return 0;
        }
    }
}
