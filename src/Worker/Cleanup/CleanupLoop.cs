using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Cleanup;

/// <summary>The cluster's part in a host's clean-up.</summary>
/// <param name="Needed">The images of services and their rollbacks; null: no manager has listed them, so all images stay.</param>
/// <param name="Managers">The other managers, which give their images to nodes.</param>
public sealed record ClusterImages(IReadOnlyCollection<string>? Needed, ImmutableArray<RegistryEndpoint> Managers)
{
    /// <summary>False on a host that is in no cluster, which needs no image for services.</summary>
    public bool IsFromManager { get; init; }

    /// <summary>The ids of all services; null: not known.</summary>
    public IReadOnlyCollection<string>? Services { get; init; }
}

/// <summary>
/// Keeps the logs of ended tasks within their limits, and removes what the cluster no longer names. From the high mark of the data root's
/// disk on, it also removes images, build cache and those logs, until the disk is at its low mark.
/// </summary>
public sealed class CleanupLoop(
    WorkerHost host, string dataRoot, Func<CancellationToken, Task<ClusterImages>> askCluster, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time between two attempts on a disk that stays full.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly CleanupInventory inventory = new(host, dataRoot, time);
    private readonly SourceCheck sources = new(host.Images.Registries, time);
    private readonly HistoryCleanup history = new(host, askCluster, time, log);
    private readonly LogCleanup logs = new(host.LogArchive, time);
    private long? blockedAt;

    public async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("clean-up", time, log);
        while (true)
        {
            await Task.Delay(PollInterval, time, stop);
            await work.TryAsync("limiting the logs of ended tasks", () => logs.StepAsync(host.Settings.TaskLogs, stop), stop);
            if (host.Settings.Cleanup is { } marks)
            {
                await work.TryAsync("deleting the sources of moves", () => FreeSourcesAsync(marks, stop), stop);
                await work.TryAsync("removing images of old versions", () => history.StepAsync(marks.MinAge, IsHigh(marks), stop), stop);
            }

            await work.TryAsync("freeing disk space", () => StepAsync(stop), stop);
        }
    }

    private Task FreeSourcesAsync(CleanupMarks marks, CancellationToken stop) =>
        host.Volumes.Sources.FreeUntilAsync(disk => !marks.IsHigh(disk), stop);

    private async Task StepAsync(CancellationToken stop)
    {
        // The layers of a damaged image would look unused.
        if (host.Settings.Cleanup is not { } marks || !host.Images.Damaged.IsEmpty || !IsHigh(marks))
        {
            Report(null);
            return;
        }

        if (blockedAt is { } at && time.GetElapsedTime(at) < TimeSpan.FromTicks(Math.Min(RetryInterval.Ticks, marks.MinAge.Ticks)))
            return;
        blockedAt = time.GetTimestamp();
        var (cluster, found) = (await askCluster(stop), FileSystemUsage.Read(dataRoot));
        var cause = marks.LacksBytes(found) || found.Inodes == 0
            ? FormattableString.Invariant($"the disk was {100 - (found.AvailableBytes * 100 / found.Bytes)}% full")
            : FormattableString.Invariant($"{100 - (found.AvailableInodes * 100 / found.Inodes)}% of the disk's inodes were used");

        // A removed image leaves the layers that it shared to the build cache, so another round may find more.
        List<CleanupItem> items;
        do
        {
            items = inventory.List(cluster.Needed, marks.MinAge);
        }
        while (await RemoveAsync(items, marks, cluster, cause, stop));

        // Logs go last, because nothing brings them back.
        if (FileSystemUsage.Read(dataRoot) is var left && marks.LacksBytes(left))
            await logs.FreeAsync(host.Settings.TaskLogs, left, marks, stop);
        var disk = FileSystemUsage.Read(dataRoot);
        Report(marks.LacksBytes(disk) ? CleanupPlan.Explain(items, await inventory.OthersAsync(stop), disk.Bytes, disk.AvailableBytes)
            : marks.IsHigh(disk) ? CleanupPlan.InodesStay
            : null);
    }

    /// <summary>Returns whether it has removed something and has not reached the low mark. Items that stay get their reason.</summary>
    private async Task<bool> RemoveAsync(
        List<CleanupItem> items, CleanupMarks marks, ClusterImages cluster, string cause, CancellationToken stop)
    {
        var hasRemoved = false;
        foreach (var item in CleanupPlan.Order(items))
        {
            // Measured and not computed, because images share layers and containers write at the same time.
            if (marks.IsLow(FileSystemUsage.Read(dataRoot)))
                return false;
            var reason = string.Create(
                CultureInfo.InvariantCulture, $"clean-up: {cause}, and this was last used at {item.LastUsed.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
            var kept = item.Image is { } image
                ? await RemoveImageAsync(image, cluster, reason, stop)
                : await RemoveCacheAsync(item, reason, stop);
            hasRemoved |= kept is null;
            items[items.IndexOf(item)] = item with { Kept = kept };
        }

        return hasRemoved;
    }

    private async Task<KeepReason?> RemoveImageAsync(ImageSnapshot image, ClusterImages cluster, string reason, CancellationToken stop)
    {
        if (await sources.ConfirmAsync(image, cluster.Managers, stop) is { } kept)
            return kept;
        var removal = new ImageRemoval(host.Images.Content);
        if (!await Task.Run(() => removal.RemoveUnchanged(image, () => host.Containers.Claims.Images, reason), stop))
            return KeepReason.Recent;
        log.ImageCleanedUp(image.Names[0], reason);
        return null;
    }

    private async Task<KeepReason?> RemoveCacheAsync(CleanupItem entry, string reason, CancellationToken stop)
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

    private bool IsHigh(CleanupMarks marks) => marks.IsHigh(FileSystemUsage.Read(dataRoot));

    private void Report(string? blocked)
    {
        if (blocked is null && blockedAt is null)
            return;
        blockedAt = blocked is null ? null : time.GetTimestamp();
        host.Conditions.Set(ConditionTypes.CleanupBlocked, dataRoot, blocked);
    }
}
