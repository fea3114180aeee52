using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>Lets a writer that has reached the <see cref="DiskFloor"/> wait for the clean-up. Thread-safe.</summary>
public sealed class SpaceRequests(string dataRoot)
{
    private const long MinSyncBytes = 4 << 20;

    private long unsyncedBytes;

    /// <summary>
    /// Completes when the clean-up has freed these bytes and inodes above the floor, or cannot. The clean-up sets it, because the stores
    /// are made before it is.
    /// </summary>
    public Func<long, long, Task>? Free { get; set; }

    /// <summary>Returns the usage of the path's disk afterwards. Nothing is freed for another disk than the data root's.</summary>
    public async Task<FileSystemUsage> FreeAsync(string path, long bytes, long inodes, CancellationToken stop)
    {
        var disk = FileSystemUsage.Read(path);
        if (DiskFloor.Fits(disk, bytes, inodes) || Free is not { } free || DataDisks.IsApart(path, dataRoot))
            return disk;
        await free(bytes, inodes).WaitAsync(stop).ConfigureAwait(false);
        return FileSystemUsage.Read(path);
    }

    /// <summary>
    /// Takes note of writes to the data root. btrfs reports their space as free until they have reached the disk, so they are synced as
    /// soon as they could reach the floor. It blocks.
    /// </summary>
    public void Count(long bytes)
    {
        var unsynced = Interlocked.Add(ref unsyncedBytes, bytes);
        if (unsynced < MinSyncBytes || DiskFloor.Fits(FileSystemUsage.Read(dataRoot), unsynced))
            return;
        FileOps.SyncFileSystem(dataRoot);
        Interlocked.Exchange(ref unsyncedBytes, 0);
    }

    /// <summary>As <see cref="FreeAsync"/>, for a writer on a thread that may block.</summary>
    public FileSystemUsage FreeBlocking(string path, long bytes, long inodes) =>
        FreeAsync(path, bytes, inodes, CancellationToken.None).GetAwaiter().GetResult();
}
