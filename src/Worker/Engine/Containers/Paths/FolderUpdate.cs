using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Worker.Engine.Containers.Paths;

/// <summary>
/// Brings the changes of a folder to its volume. It replaces or deletes only a file that still has the content that a deploy gave it.
/// A file that has its new content already is no conflict, so an update that a crash has interrupted can be repeated.
/// </summary>
/// <param name="changes">In ordinal order.</param>
internal sealed class FolderUpdate(FolderTree volume, IReadOnlyList<FileChange> changes)
{
    /// <summary>The name of a file until it is complete.</summary>
    private const string Unfinished = ".orch-unfinished";

    private readonly HashSet<string> changed = [.. changes.Select(change => change.Name)];

    /// <summary>The changes that would destroy what the application has written.</summary>
    internal IEnumerable<string> FindConflicts() => changes.Where(IsConflict).Select(change => change.Name);

    /// <param name="source">The folder with the new files.</param>
    /// <exception cref="IOException">The application has changed a file since <see cref="FindConflicts"/>.</exception>
    internal void Apply(string source)
    {
        foreach (var change in changes.Reverse().Where(change => change.Before is { } old && old.Kind != change.After?.Kind))
            Delete(change);
        foreach (var change in changes.Where(change => change.After is not null))
            Write(change, source);
    }

    private bool IsConflict(FileChange change)
    {
        var (name, before, after) = change;
        if (volume.Status(name) is not { } status)
            return after is not null && IsBelowOtherFile(name);
        if (after?.HasContentOf(before) == true || volume.Has(after))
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

    /// <summary>A directory in which the application has files stays.</summary>
    private void Delete(FileChange change)
    {
        using var parent = volume.OpenDirectory(FileManifest.ParentOf(change.Name));
        if (parent is null || !volume.Has(change.Before))
            return;
        if (change.Before!.Kind != FileEntryKind.Directory)
            FileOps.RemoveFile(parent, FolderTree.LeafOf(change.Name));
        else if (volume.List(change.Name).Count == 0)
            FileOps.RemoveDirectory(parent, FolderTree.LeafOf(change.Name));
    }

    /// <summary>A file keeps its owner, and a new one gets that of its directory: the program may have taken the folder over.</summary>
    private void Write(FileChange change, string source)
    {
        var after = change.After!;
        var leaf = FolderTree.LeafOf(after.Name);
        using var parent = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(after.Name));
        var present = FileOps.Status(parent, leaf);
        var mode = present is { } kept && change.Before?.Mode == after.Mode ? kept.Permissions : after.Mode;
        if (present is not null && (after.HasContentOf(change.Before) || volume.Has(after)))
        {
            FolderOwners.ChangeMode(parent, leaf, mode);
            return;
        }

        if (FileOps.Status(parent, Unfinished) is not null)
            FileTree.Delete(parent, Unfinished);
        Create(after, parent, $"{source}/{after.Name}");
        var owner = present ?? FileOps.Status(parent);
        FileOps.ChangeOwner(parent, Unfinished, owner.Uid, owner.Gid);
        FolderOwners.ChangeMode(parent, Unfinished, mode);
        if (IsConflict(change))
            throw new IOException($"the application has just changed {after.Name}");
        FileOps.Rename($"{FileOps.PathOf(parent)}/{Unfinished}", $"{FileOps.PathOf(parent)}/{leaf}");
    }

    private static void Create(FileEntry entry, SafeFileHandle parent, string source)
    {
        const uint privateMode = 0b111_000_000;
        if (entry.Kind == FileEntryKind.Directory)
        {
            FileOps.MakeDirectory(parent, Unfinished, privateMode);
        }
        else if (entry.Kind == FileEntryKind.Link)
        {
            FileOps.MakeSymlink(entry.Content!, parent, Unfinished);
        }
        else
        {
            using var from = FileOps.OpenForReading(source);
            using var to = new FileStream(FileOps.CreateFile(parent, Unfinished, privateMode), FileAccess.Write, 0);
            from.CopyTo(to);

            // After a power cut, an empty file under the name would pass for one that the application has written.
            FileOps.Sync(to.SafeFileHandle, entry.Name);
        }
    }
}
