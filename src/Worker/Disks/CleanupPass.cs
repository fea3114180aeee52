using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Worker.Disks;

/// <summary>The parts of a host's clean-up that outlast a pass.</summary>
internal sealed record CleanupParts(WorkerHost Host, string DataRoot, SourceCheck Sources, LogCleanup Logs, TimeProvider Time, ILogger Log)
{
    internal DiskInventory Inventory { get; } = new(Host.Containers, Host.Images, Host.Builds, Host.Volumes, DataRoot)
    {
        LogArchive = Host.LogArchive,
    };
}

/// <summary>The bytes and inodes that a writer needs above the floor.</summary>
internal sealed record SpaceDemand(long Bytes, long Inodes)
{
    internal static SpaceDemand None { get; } = new(0, 0);

    internal bool IsMetBy(FileSystemUsage disk) => DiskFloor.Fits(disk, Bytes, Inodes);
}

/// <summary>One walk through the <see cref="CleanupPlan"/>, with one response of the managers.</summary>
internal sealed class CleanupPass(CleanupParts parts, CleanupMarks marks, ClusterImages cluster, ImageNeeds needs, CleanupFacts facts)
{
    private readonly WorkerHost host = parts.Host;

    /// <summary>The items whose removal was tried, each with the reason why it stayed.</summary>
    private readonly Dictionary<string, KeepReason?> tried = new(StringComparer.Ordinal);

    /// <summary>The most that the removals since the last wait for <see cref="FreedSpace"/> can still add to the free bytes.</summary>
    private long unshownBytes;

    /// <summary>The disk is read and not computed, because images share layers and containers write at the same time.</summary>
    private FileSystemUsage Disk => FileSystemUsage.Read(parts.DataRoot);

    /// <summary>Removes things until the disk is at its low mark and the demand is met, or nothing is left.</summary>
    internal async Task FreeAsync(SpaceDemand demand, CancellationToken stop)
    {
        var cause = DescribeCause(Disk);
        var ended = await MeasureAsync(parts.Inventory.ListContainers().FindAll(item => item.Container!.IsEndedTask), stop);
        var steps = await ListAsync(ended, stop);
        if (demand.Bytes > DiskFloor.Bytes(Disk) && !await CanMeetAsync(demand, steps, stop))
            demand = SpaceDemand.None;

        // Something else may just have deleted files, so a delayed disk is first expected to be empty.
        unshownBytes = FreedSpace.IsDelayed(parts.DataRoot) && FindDue(steps, demand) is not null ? Disk.Bytes : 0;
        while ((FindDue(steps, demand) ?? await WaitAndFindDueAsync(steps, demand, stop)) is { } next)
        {
            var reason = string.Create(
                CultureInfo.InvariantCulture,
                $"clean-up: {cause}, and this was last used at {next.Item.LastUsed.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
            var delayedBytes = await MeasureDelayedAsync(next.Item, stop);
            var kept = tried[KeyOf(next.Item)] = await RemoveAsync(next, reason, stop);
            unshownBytes += kept is null ? delayedBytes : 0;

            // A removed image leaves the layers that it shared to the build cache.
            if (kept is null && next.Item.Image is not null)
                steps = await ListAsync(ended, stop);
        }
    }

    /// <summary>Measures the whole data root.</summary>
    internal Task<string> ExplainAsync(CancellationToken stop) => Task.Run(() =>
    {
        var steps = parts.Inventory.ListAll(needs, []).Select(item => CleanupPlan.Judge(item, facts))
            .Select(step => step with { Kept = step.Kept ?? tried.GetValueOrDefault(KeyOf(step.Item)) })
            .OrderBy(step => (int)step.Item.Kind).ThenBy(step => (int)(step.Kept ?? KeepReason.Recent)).ToList();
        var measured = DiskInventory.Measure(steps.ConvertAll(step => step.Item), stop);
        return DiskReportPlan.Explain(steps.Select((step, at) => step with { Item = measured[at] }), DiskCapacity.From(Disk));
    }, stop);

    private static Task<List<DiskItem>> MeasureAsync(List<DiskItem> items, CancellationToken stop) =>
        Task.Run(() => DiskInventory.Measure(items, stop), stop);

    private static string KeyOf(DiskItem item) => FormattableString.Invariant($"{(int)item.Kind} {item.Image?.Snapshot.Id ?? item.Name}");

    /// <summary>A writer that cannot fit in any case must not cost the old versions.</summary>
    private async Task<bool> CanMeetAsync(SpaceDemand demand, List<CleanupStep> steps, CancellationToken stop)
    {
        // A step of the build cache goes with the last image that has its layer.
        var staying = steps.Where(step => step.Kept is not null && step.Item.Kind != DiskItemKind.BuildCache)
            .Select(step => step.Item).ToList();
        var measured = await MeasureAsync([.. staying, .. CleanupPlan.Order(steps).Select(step => step.Item)], stop);
        return DiskFloor.BytesAbove(Disk) + measured.Skip(staying.Count).Sum(item => item.Usage.Bytes) >= demand.Bytes;
    }

    private CleanupStep? FindDue(List<CleanupStep> steps, SpaceDemand demand)
    {
        var disk = Disk;
        var expected = disk with { AvailableBytes = disk.AvailableBytes + unshownBytes };
        return CleanupPlan.Order(steps).Find(step => IsDue(step, expected, demand));
    }

    private async Task<CleanupStep?> WaitAndFindDueAsync(List<CleanupStep> steps, SpaceDemand demand, CancellationToken stop)
    {
        if (unshownBytes == 0)
            return null;
        await FreedSpace.WaitAsync(parts.DataRoot, parts.Time, stop);
        unshownBytes = 0;
        return FindDue(steps, demand);
    }

    /// <summary>The most that the item's removal frees without the disk showing it at once.</summary>
    private async Task<long> MeasureDelayedAsync(DiskItem item, CancellationToken stop)
    {
        if (!FreedSpace.IsDelayed(parts.DataRoot))
            return 0;
        return item.Paths.Count == 0 ? Disk.Bytes : (await MeasureAsync([item], stop))[0].Usage.Bytes;
    }

    private bool IsDue(CleanupStep step, FileSystemUsage disk, SpaceDemand demand)
    {
        if (tried.ContainsKey(KeyOf(step.Item)))
            return false;
        if (step.Stage == CleanupStage.TaskLogs)
            return marks.IsHigh(disk); // nothing brings them back, so the low mark is not reason enough
        return !demand.IsMetBy(disk) || (!step.IsForFloor && !marks.IsLow(disk));
    }

    private Task<List<CleanupStep>> ListAsync(List<DiskItem> ended, CancellationToken stop) => Task.Run(() =>
    {
        var inventory = parts.Inventory;

        // The layers of a damaged image would look unused.
        List<DiskItem> content = host.Images.Damaged.IsEmpty ? [.. inventory.ListImages(needs), .. inventory.ListBuildCache()] : [];
        var bases = inventory.ListInternalCopies().Where(copy => copy is { Kind: DiskItemKind.BackupBase, IsOnOtherDisk: false });
        return content.Concat(ended).Concat(bases).Append(new(DiskItemKind.TaskLogs, "", []))
            .Select(item => CleanupPlan.Judge(item, facts)).ToList();
    }, stop);

    private string DescribeCause(FileSystemUsage disk) => marks.LacksBytes(disk) || !marks.IsHigh(disk)
        ? FormattableString.Invariant($"the disk was {100 - (disk.AvailableBytes * 100 / disk.Bytes)}% full")
        : FormattableString.Invariant($"{100 - (disk.AvailableInodes * 100 / disk.Inodes)}% of the disk's inodes were used");

    /// <summary>Returns null if the item is gone.</summary>
    private async Task<KeepReason?> RemoveAsync(CleanupStep step, string reason, CancellationToken stop)
    {
        try
        {
            switch (step.Item)
            {
                case { Image: { } image }:
                    return (step.NeedsSource ? await parts.Sources.ConfirmAsync(image.Snapshot, cluster.Managers, stop) : null)
                        ?? await RemoveImageAsync(step.Item.Name, image, reason, stop);
                case { Kind: DiskItemKind.BuildCache }:
                    return await RemoveCacheAsync(step.Item, reason, stop);
                case { Container: { } container }:
                    await host.Containers.Ended.DiscardFilesAsync(container.Id, stop);
                    parts.Log.SpaceFreed($"the files of the ended task {step.Item.Name}", reason);
                    return null;
                case { Kind: DiskItemKind.TaskLogs }:
                    await parts.Logs.FreeAsync(host.Settings.TaskLogs, Disk, marks, stop);
                    return null;
                default:
                    return await RemoveBaseAsync(VolumeCopyNames.ParseInternal(step.Item.Name)!.Value.Volume, reason);
            }
        }
        catch (Exception changed) when (changed is ContainerNotFoundException or ContainerConflictException)
        {
            return KeepReason.InUse; // somebody has removed or started the container since it was listed
        }
    }

    private async Task<KeepReason?> RemoveImageAsync(string name, ImageFacts image, string reason, CancellationToken stop)
    {
        var (content, seen) = (host.Images.Content, image.Snapshot);
        if (content.Use.LastOf(seen.Id) != seen.LastUsed)
            return KeepReason.Recent;
        foreach (var container in image.EndedContainers)
            await host.Containers.Ended.WhileEndedAsync(container, () => host.Images.ReleaseEnded(container), stop);
        if (!await Task.Run(() => new ImageRemoval(content).RemoveUnchanged(seen, () => host.Containers.Claims.Images, reason), stop))
            return KeepReason.Recent;
        parts.Log.ImageCleanedUp(name, reason);
        return null;
    }

    private async Task<KeepReason?> RemoveCacheAsync(DiskItem entry, string reason, CancellationToken stop)
    {
        // With limits, a prune keeps the reserved size and the steps that images have.
        var limits = new CacheLimits(host.Settings.BuildCache?.Reserved ?? 0, MaxUsed: 1, Free: 0);
        var freed = (await host.Builds.PruneBuildCacheAsync(entry.LastUsed, stop, limits)).SpaceReclaimed;
        if (freed == 0)
            return KeepReason.CacheSettings;
        host.Events.Publish("builder", "prune", "", new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["reclaimed"] = freed.ToString(CultureInfo.InvariantCulture), ["reason"] = reason,
        });
        return null;
    }

    private async Task<KeepReason?> RemoveBaseAsync(string volume, string reason)
    {
        if (!await host.OwnedVolumes.TryDeleteBackupBaseAsync(volume))
            return KeepReason.InUse;
        parts.Log.SpaceFreed($"the base of the backups of volume {volume}", reason);
        return null;
    }
}
