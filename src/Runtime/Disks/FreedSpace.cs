using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>
/// Waits for a file system to show the space of deleted files. Btrfs shows it after its next commit, and ZFS after some more of its
/// transaction groups, so a loop that deletes until the disk has room would delete everything.
/// </summary>
public static class FreedSpace
{
    /// <summary>ZFS commits a group every 5 s, and defers frees by two groups.</summary>
    private static readonly TimeSpan ZfsDelay = TimeSpan.FromSeconds(15);

    /// <summary>A disk that another program empties could gain space for ever.</summary>
    private const int MaxZfsRounds = 8;

    public static bool IsDelayed(string path) => MagicOf(path) is FileSystemMagic.Btrfs or FileSystemMagic.Zfs;

    /// <summary>It blocks on Btrfs, and returns at once on other file systems.</summary>
    public static async Task WaitAsync(string path, TimeProvider time, CancellationToken stop)
    {
        var magic = MagicOf(path);
        if (magic == FileSystemMagic.Btrfs)
            FileOps.SyncFileSystem(path);
        for (var round = 0; magic == FileSystemMagic.Zfs && round < MaxZfsRounds; round++)
        {
            var before = FileSystemUsage.Read(path).AvailableBytes;
            await Task.Delay(ZfsDelay, time, stop).ConfigureAwait(false);
            if (FileSystemUsage.Read(path).AvailableBytes <= before)
                return;
        }
    }

    private static FileSystemMagic MagicOf(string path)
    {
        using var directory = FileSystems.OpenDirectory(path);
        return FileSystems.Magic(directory);
    }
}
