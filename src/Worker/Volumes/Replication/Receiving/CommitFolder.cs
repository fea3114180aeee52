using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Receiving;

/// <summary>
/// Commits the updates of several received copies at once. Their next records are written into one directory, whose rename is the commit.
/// Each received copy then moves its record into place, at the latest when it is opened after a crash.
/// </summary>
/// <param name="root">Shared by the received copies, and on their file system.</param>
internal sealed class CommitFolder(string root)
{
    private const string PendingSuffix = ".pending";

    /// <param name="step">See <see cref="CopyFolder.Step"/>.</param>
    internal void Commit(IEnumerable<CopyRecord> records, Action? step)
    {
        var committed = Path.Combine(DirectoryStack.CreatePrivate(root), Guid.NewGuid().ToString("N"));
        FileOps.SyncDirectory(Path.GetDirectoryName(root)!);
        var pending = DirectoryStack.CreatePrivate(committed + PendingSuffix);
        foreach (var record in records)
        {
            record.Write(Path.Combine(pending, NameOf(record.Key)));
            step?.Invoke();
        }

        FileOps.Rename(pending, committed);
        step?.Invoke();
    }

    /// <summary>Moves a received copy's committed record to its place, and deletes one without a commit.</summary>
    /// <param name="replaced">Gets the record as soon as it is in place.</param>
    internal void Take(long key, string destination, Action<CopyRecord> replaced)
    {
        foreach (var directory in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
        {
            var path = Path.Combine(directory, NameOf(key));
            if (CopyRecord.Read(path) is not { } record)
                continue;
            // No received copy may act on a commit that a power cut can undo for the others.
            FileOps.SyncDirectory(root);
            using var source = FileSystems.OpenDirectory(directory);
            if (directory.EndsWith(PendingSuffix, StringComparison.Ordinal))
            {
                File.Delete(path);
            }
            else
            {
                FileOps.Rename(path, destination);
                replaced(record);
                FileOps.SyncDirectory(Path.GetDirectoryName(destination)!);
                FileOps.Sync(source, directory);
            }

            RemoveIfEmpty(Path.GetFileName(directory));
        }
    }

    private static string NameOf(long key) => $"{key:x16}";

    private void RemoveIfEmpty(string name)
    {
        try
        {
            using var parent = FileOps.OpenDirectory(root);
            FileOps.RemoveDirectory(parent, name);
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOTEMPTY or Errno.ENOENT)
        {
            // The received copy that takes the last record removes it.
        }
    }
}
