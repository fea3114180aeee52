using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// The copies on which a migration or a canary runs while no task has written the volume. They lie beside the volume's data. A file that
/// both versions have is a hard link to the volume's, so its bytes, owner and mode are shared, and a descriptor of it stays valid.
/// An ended copy stays until no task mounts it.
/// </summary>
/// <param name="top">The volume's data.</param>
internal sealed class TrialCopies(string top)
{
    private readonly string root = Path.Combine(Path.GetDirectoryName(top)!, "trials");

    internal string Current => Path.Combine(root, "current");

    /// <summary>The version of <see cref="Current"/>; null if there is no such copy.</summary>
    internal string? Image => Directory.Exists(Current) ? FolderMarks.ReadImage(Current) : null;

    internal string[] ListEnded() => Directory.Exists(root) ? Directory.GetDirectories(root, "ended-*") : [];

    /// <param name="changes">From the volume's version to that of the trial.</param>
    /// <param name="staging">An empty directory on the volume's file system.</param>
    internal void Begin(string image, IReadOnlyList<FileChange> changes, Func<FileEntry, (TarEntry, Stream)> open, string staging)
    {
        var copy = Directory.CreateDirectory($"{staging}/copy").FullName;

        // The new mode of a shared file would reach the tasks that serve.
        var unshared = changes.Where(change => change is { KeepsContent: true, IsOfDirectory: false }).Select(change => change.Name)
            .ToHashSet(StringComparer.Ordinal);
        LinkTree(new(copy), unshared);
        var update = new FolderUpdate(new(copy), changes);
        update.Stage(open, staging);
        update.Commit(staging);
        FolderMarks.WriteImage(copy, image);
        FolderOwners.CopyOwner(top, copy);

        Directory.CreateDirectory(root);
        TrialBaseline.Take(new(copy), new(top)).Save(BaselineOf(copy));
        FileOps.SyncFileSystem(staging);
        Directory.Move(copy, Current);
        FileOps.SyncDirectory(root);
    }

    internal void End() => Directory.Move(Current, Path.Combine(root, $"ended-{InodeOf(Current)}"));

    /// <summary>Passes on what the copy's tasks have done since its beginning or its last merge. It can be repeated.</summary>
    /// <returns>See <see cref="TrialMerge.Run"/>.</returns>
    internal List<string> Merge(string ended, WriteScanner ofCopy, WriteScanner ofVolume, string staging)
    {
        var conflicts = new TrialMerge(ofCopy, ofVolume, TrialBaseline.Load(BaselineOf(ended))).Run(staging);
        FileOps.SyncFileSystem(top);
        TrialBaseline.Take(ofCopy.Tree, ofVolume.Tree).Save(BaselineOf(ended));
        return conflicts;
    }

    /// <param name="staging">Its owner deletes it.</param>
    internal void Discard(string ended, string staging)
    {
        var baseline = BaselineOf(ended);
        Directory.Move(ended, $"{staging}/ended");
        File.Delete(baseline);
    }

    private static ulong InodeOf(string copy) => FileOps.Status(copy)!.Value.Inode;

    /// <summary>The inode stays when the copy is renamed.</summary>
    private string BaselineOf(string copy) => Path.Combine(root, $"baseline-{InodeOf(copy)}");

    private void LinkTree(FolderTree copy, HashSet<string> unshared)
    {
        var volume = new FolderTree(top);
        foreach (var (name, status) in volume.Walk("").Where(entry => !unshared.Contains(entry.Name)))
        {
            if (status.Kind == FileKind.Directory)
            {
                FolderOwners.EnsureDirectoryLike(copy, name, status);
                continue;
            }

            using var from = volume.OpenDirectory(FileManifest.ParentOf(name));
            using var to = FolderOwners.EnsureDirectory(copy, FileManifest.ParentOf(name));
            if (from is not null)
                FileOps.MakeHardLink(from, FolderTree.LeafOf(name), to, FolderTree.LeafOf(name));
        }
    }
}
