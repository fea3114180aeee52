namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>A folder that holds one instant of a volume until it is disposed. Its user only reads it.</summary>
public sealed class VolumeSnapshot : IAsyncDisposable
{
    private Func<Task>? release;

    internal VolumeSnapshot(string folder, DateTimeOffset instant, bool keepsInodes, Func<Task> release) =>
        (Folder, SnapshotTime, KeepsInodes, this.release) = (folder, instant, keepsInodes, release);

    /// <summary>The same path for every snapshot of the volume.</summary>
    public string Folder { get; }

    public DateTimeOffset SnapshotTime { get; }

    /// <summary>
    /// True: an unchanged file has the inode and ctime that it had in the last snapshot, and only those show every change, because a write
    /// to a shared mapping may leave the mtime. False: every file is a new clone, and its mtime and size show every change.
    /// </summary>
    public bool KeepsInodes { get; }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref release, null) is { } once)
            await once();
    }
}
