using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// The files that a pass has written. A few are synced one by one, which does not wait for the writes of the host's other containers. Many
/// are synced with their file system, which costs one flush of the disk instead of one for each.
/// </summary>
internal sealed class PendingSyncs : IDisposable
{
    private const int MaxFiles = 128, EarlySyncFiles = 16_384;

    private readonly List<SafeFileHandle> files = [];
    private bool needsFileSystem;
    private Task earlySync = Task.CompletedTask;
    private long sinceEarlySync;

    /// <summary>Takes over the descriptor.</summary>
    internal void Add(SafeFileHandle file)
    {
        files.Add(file);
        if (needsFileSystem || files.Count > MaxFiles)
            AddFileSystem();
    }

    /// <summary>For a file that cannot be opened, such as a symbolic link.</summary>
    internal void AddFileSystem()
    {
        needsFileSystem = true;
        sinceEarlySync++;
        Close();
    }

    /// <summary>After many files, starts a sync beside the pass, so that the disk does not idle until the pass ends.</summary>
    internal void SyncEarly(SafeFileHandle root)
    {
        if (sinceEarlySync < EarlySyncFiles || !earlySync.IsCompletedSuccessfully)
            return;
        (earlySync, sinceEarlySync) = (BlockingWork.Start(() => FileSystems.Sync(root), CancellationToken.None), 0);
    }

    /// <param name="root">Opened before the first write, so that its sync reports every error.</param>
    internal void Sync(SafeFileHandle root)
    {
        earlySync.GetAwaiter().GetResult(); // the kernel reports an error to one sync only
        if (needsFileSystem)
            FileSystems.Sync(root);
        files.ForEach(FileBlocks.StartWriteback);
        files.ForEach(file => FileOps.Sync(file, "a copied file"));
    }

    public void Dispose()
    {
        BlockingWork.Join(earlySync);
        Close();
    }

    private void Close()
    {
        files.ForEach(file => file.Dispose());
        files.Clear();
    }
}
