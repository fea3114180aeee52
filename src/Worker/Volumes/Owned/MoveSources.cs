using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>Deletes the sources of moves before their time when the volumes' disk is short of space.</summary>
internal sealed class MoveSources(VolumeStore store, string root, SpaceRequests? space, ILogger log)
{
    /// <summary>For copies, which run on threads of their own. The clean-up follows if the sources are not enough.</summary>
    internal SpareSpace Spare => new(
        () => ListSupersededAsync(CancellationToken.None).GetAwaiter().GetResult()
            .Sum(source => TreeSize.Measure(source.Mountpoint, CancellationToken.None)),
        (bytes, inodes) =>
        {
            FreeUntilAsync(disk => DiskFloor.Fits(disk, bytes, inodes), CancellationToken.None).GetAwaiter().GetResult();
            space?.FreeBlocking(root, bytes, inodes);
        });

    /// <summary>Deletes the oldest source first.</summary>
    /// <param name="isEnough">Gets the usage of the volumes' disk, which need not be the data root's.</param>
    internal async Task FreeUntilAsync(Func<FileSystemUsage, bool> isEnough, CancellationToken stop)
    {
        if (isEnough(FileSystemUsage.Read(root)))
            return;
        foreach (var source in await ListSupersededAsync(stop))
        {
            if (!await store.DiscardKeptAsync(source.Volume.Name, store.ConfirmSource, stop))
                continue;
            log.SourceFreed(source.Volume.Name);
            store.Guards.GetValueOrDefault(source.Volume.Kept!.Volume)?.Changed();
            await FreedSpace.WaitAsync(root, TimeProvider.System, stop);
            if (isEnough(FileSystemUsage.Read(root)))
                return;
        }
    }

    /// <summary>The calls run at once, because each one to a dead node takes seconds.</summary>
    private async Task<IEnumerable<VolumeView>> ListSupersededAsync(CancellationToken stop)
    {
        var sources = store.List().Where(view => view is { Volume.Kept.Kind: FormerCopyKind.Source, Users.Count: 0 })
            .OrderBy(view => view.Volume.Kept!.ReplacedAt ?? DateTimeOffset.MaxValue).ToList();
        var confirmations = await Task.WhenAll(sources.Select(view => store.ConfirmSource(view.Volume, stop)));
        return sources.Where((_, index) => confirmations[index] is not null);
    }
}
