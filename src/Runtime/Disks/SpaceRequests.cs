using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>Lets a writer that has reached the <see cref="DiskFloor"/> wait for the clean-up. Thread-safe.</summary>
public sealed class SpaceRequests(string dataRoot)
{
    /// <summary>
    /// Completes when the clean-up has freed these bytes and inodes above the floor, or cannot. The clean-up sets it, because the stores
    /// are made before it is.
    /// </summary>
    public Func<long, long, Task>? Free { get; set; }

    /// <summary>Returns the usage of the path's disk afterwards. Nothing is freed for another disk than the data root's.</summary>
    public async Task<FileSystemUsage> FreeAsync(string path, long bytes, long inodes, CancellationToken stop)
    {
        var disk = FileSystemUsage.Read(path);
        if (DiskFloor.Fits(disk, bytes, inodes) || Free is not { } free || disk.Bytes != FileSystemUsage.Read(dataRoot).Bytes)
            return disk;
        await free(bytes, inodes).WaitAsync(stop).ConfigureAwait(false);
        return FileSystemUsage.Read(path);
    }

    /// <summary>As <see cref="FreeAsync"/>, for a writer on a thread that may block.</summary>
    public FileSystemUsage FreeBlocking(string path, long bytes, long inodes) =>
        FreeAsync(path, bytes, inodes, CancellationToken.None).GetAwaiter().GetResult();
}
