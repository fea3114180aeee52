using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// Brings the changes of a folder to its volume. It replaces or deletes only a file that still has the content that a deploy gave it.
/// All new files are written beside the volume first, so a full disk changes nothing. A later failure takes the changes back.
/// </summary>
/// <param name="changes">In ordinal order.</param>
internal sealed class FolderUpdate(FolderTree volume, IReadOnlyList<FileChange> changes)
{
    private readonly Stack<Action> undo = new();
    private readonly HashSet<string> changed = [.. changes.Select(change => change.Name)];

    /// <summary>The changes that would destroy what the application has written.</summary>
    internal IEnumerable<string> FindConflicts() => changes.Where(IsConflict).Select(change => change.Name);

    /// <param name="open">Gives a new regular file.</param>
    /// <param name="staging">An empty directory on the volume's file system.</param>
    internal void Stage(Func<FileEntry, (TarEntry Header, Stream Content)> open, string staging)
    {
        using var folder = FileOps.OpenDirectory(staging);
        foreach (var (index, change) in changes.Index().Where(one => one.Item.After is not null))
            Create(change.After!, folder, $"new{index}", open);

        // After a power cut, an empty file under its name would pass for one that the application has written.
        FileOps.SyncFileSystem(staging);
    }

    /// <exception cref="IOException">Also if the application has changed a file since <see cref="FindConflicts"/>.</exception>
    internal void Commit(string staging)
    {
        using var folder = FileOps.OpenDirectory(staging);
        foreach (var (index, change) in changes.Index().Reverse())
        {
            if (change.Before is { } old && old.Kind != change.After?.Kind)
                Delete(old, $"{staging}/old{index}");
        }

        foreach (var (index, change) in changes.Index().Where(one => one.Item.After is not null))
            Write(change, folder, $"new{index}", $"{staging}/old{index}");
    }

    /// <summary>Takes back a <see cref="Commit"/> that has failed.</summary>
    internal void Undo()
    {
        while (undo.TryPop(out var step))
            step();
    }

    private bool IsConflict(FileChange change)
    {
        var (name, before, after) = change;
        if (volume.Status(name) is not { } status)
            return after is not null && IsBelowOtherFile(name);
        if (change.KeepsContent || volume.Has(after))
            return false;
        if (status.Kind == FileKind.Directory && before?.Kind == FileEntryKind.Directory)
            return after is not null && HasOtherFiles(name);
        return !volume.Has(before);
    }

    /// <summary>The application has put a file or a link in the place of a directory above the name.</summary>
    private bool IsBelowOtherFile(string name)
    {
        var parent = FileManifest.ParentOf(name);
        return volume.Status(parent) is { } status
            ? status.Kind != FileKind.Directory && !changed.Contains(parent)
            : IsBelowOtherFile(parent);
    }

    private bool HasOtherFiles(string directory) => volume.List(directory).Exists(name => !changed.Contains(name) || HasOtherFiles(name));

    private void Delete(FileEntry entry, string saved)
    {
        using var parent = volume.OpenDirectory(FileManifest.ParentOf(entry.Name));
        if (parent is null || !volume.Has(entry))
            return;
        if (entry.Kind == FileEntryKind.Directory)
        {
            Remove(entry);
            undo.Push(() => FolderOwners.EnsureDirectory(volume, entry.Name).Dispose());
            return;
        }

        FileOps.Rename(FolderTree.PathIn(parent, entry.Name), saved);
        undo.Push(() => PutBack(saved, entry.Name, written: null));
    }

    /// <summary>A directory in which the application has files stays.</summary>
    private void Remove(FileEntry entry)
    {
        using var parent = volume.OpenDirectory(FileManifest.ParentOf(entry.Name));
        if (parent is null || !volume.Has(entry))
            return;
        if (entry.Kind != FileEntryKind.Directory)
            FileOps.RemoveFile(parent, FolderTree.LeafOf(entry.Name));
        else if (volume.List(entry.Name).Count == 0)
            FileOps.RemoveDirectory(parent, FolderTree.LeafOf(entry.Name));
    }

    private void PutBack(string saved, string name, FileEntry? written)
    {
        using var parent = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(name));
        if (volume.Status(name) is null || volume.Has(written))
            FileOps.Rename(saved, FolderTree.PathIn(parent, name));
    }

    /// <summary>A file keeps its owner, and a new one gets that of its directory: the program may have taken the folder over.</summary>
    private void Write(FileChange change, SafeFileHandle staging, string staged, string saved)
    {
        var after = change.After!;
        using var parent = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(after.Name));
        var present = FileOps.Status(parent, FolderTree.LeafOf(after.Name));
        var mode = present is { } kept && change.Before?.Mode == after.Mode ? kept.Permissions : after.Mode;
        if (present is { } same && (change.KeepsContent || volume.Has(after)))
        {
            ChangeMode(after.Name, mode);
            undo.Push(() => ChangeMode(after.Name, same.Permissions));
            return;
        }

        var owner = present ?? FileOps.Status(parent);
        FileOps.ChangeOwner(staging, staged, owner.Uid, owner.Gid);
        FolderOwners.ChangeMode(staging, staged, mode);
        if (IsConflict(change))
            throw new IOException($"the application has just changed {after.Name}");
        if (present is not null)
            FileOps.MakeHardLink(FolderTree.PathIn(parent, after.Name), saved);
        FileOps.Rename(FolderTree.PathIn(staging, staged), FolderTree.PathIn(parent, after.Name));
        undo.Push(present is null ? () => Remove(after) : () => PutBack(saved, after.Name, after));
    }

    private void ChangeMode(string name, uint mode)
    {
        using var parent = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(name));
        FolderOwners.ChangeMode(parent, FolderTree.LeafOf(name), mode);
    }

    private static void Create(FileEntry entry, SafeFileHandle staging, string staged, Func<FileEntry, (TarEntry, Stream)> open)
    {
        const uint privateMode = 0b111_000_000;
        if (entry.Kind == FileEntryKind.Directory)
        {
            FileOps.MakeDirectory(staging, staged, privateMode);
        }
        else if (entry.Kind == FileEntryKind.Link)
        {
            FileOps.MakeSymlink(entry.Content!, staging, staged);
        }
        else
        {
            var (original, from) = open(entry);
            using var to = new FileStream(FileOps.CreateFile(staging, staged, privateMode), FileAccess.Write, 0);
            from.CopyTo(to);
            FileOps.ChangeTime(staging, staged, original.ModifiedSeconds, original.ModifiedNanoseconds);
            FolderMarks.WriteSent(FolderTree.PathIn(staging, staged), entry);
        }
    }
}
