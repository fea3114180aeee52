using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Engine.SharedFolders;

/// <summary>Gives a container the node's mount of a shared folder. The agent makes that mount before it starts a task.</summary>
internal sealed class SharedFolderBinds(SharePaths paths, TimeProvider time)
{
    private const string LockName = ".orch-fill";

    private static readonly TimeSpan LockRetryDelay = TimeSpan.FromMilliseconds(100), LockTimeout = TimeSpan.FromMinutes(10);

    private readonly AsyncLock launchLock = new();

    /// <summary>
    /// While a folder moves, a launch that binds it keeps one of the runtime's few threads until the next server runs. Such launches take
    /// turns, so that the other threads can start that server.
    /// </summary>
    internal Task<IDisposable> LockLaunchAsync() => launchLock.AcquireAsync(CancellationToken.None);

    internal bool IsMountPoint(string volume, string directory) => directory == paths.MountPoint(volume);

    /// <exception cref="VolumeException">The node has no such mount.</exception>
    internal string Find(string volume) => FolderMounts.IsMounted(paths, volume)
        ? paths.MountPoint(volume)
        : throw new VolumeException(
            VolumeFault.Conflict, $"the shared folder {volume} is not mounted on this node, which runs no task of its services");

    /// <summary>Copies the image's content into an empty folder. The tasks of other nodes wait for all of it.</summary>
    internal async Task FillAsync(string volume, Func<string, bool> fill)
    {
        var folder = Find(volume);
        var lockFile = Path.Combine(folder, LockName);
        if (await Task.Run(() => Directory.EnumerateFileSystemEntries(folder).Any() && !File.Exists(lockFile)))
            return;
        await using var held = await LockAsync(lockFile);
        await Task.Run(() =>
        {
            foreach (var unfinished in FileTree.Names(folder).Where(VolumeDevice.IsUnfinishedCopy))
                FileTree.Delete(Path.Combine(folder, unfinished));
            if (FileTree.Names(folder).TrueForAll(name => name == LockName))
                VolumeDevice.Fill(folder, fill);
            File.Delete(lockFile);
        });
    }

    private async Task<FileStream> LockAsync(string path)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(LockRetryDelay, time))
        {
            try
            {
                var held = await Task.Run(() => FileLock.Take(path));
                if (FileOps.Status(held.SafeFileHandle).Inode == FileOps.Status(path)?.Inode)
                    return held;
                await held.DisposeAsync(); // its last holder has deleted it
            }
            catch (IOException busy) when (IsTaken(busy) && time.GetElapsedTime(began) < LockTimeout)
            {
                // Another node fills the folder, or has just ended that.
            }
        }

        static bool IsTaken(IOException failure) =>
            failure is FileNotFoundException or LinuxException { Errno: Errno.ESTALE or Errno.ENOENT }
            || failure.HResult is Errno.EAGAIN or Errno.ESTALE;
    }
}
