using Orchestrator.Linux;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Worker.Images.Paths;

namespace Orchestrator.Worker.Engine.Containers.Paths;

/// <summary>
/// The copies on which a migration or a canary runs while no task has written the volume. They lie beside the volume's data. An ended copy
/// stays until no task mounts it, and everything that its tasks have written passes to the volume.
/// </summary>
/// <param name="top">The volume's data.</param>
internal sealed class TrialCopies(string top)
{
    /// <summary>Ends the name of a trial's file if the serving tasks have written one with the same name.</summary>
    private const string ConflictSuffix = ".orch-trial";

    private readonly string root = Path.Combine(Path.GetDirectoryName(top)!, "trials");

    internal string Current => Path.Combine(root, "current");

    /// <summary>The version of <see cref="Current"/>; null if there is no such copy.</summary>
    internal string? Image => Directory.Exists(Current) ? FolderMarks.ReadImage(Current) : null;

    internal string[] ListEnded() => Directory.Exists(root) ? Directory.GetDirectories(root, "ended-*") : [];

    internal void Begin(PackedFiles image, string staging)
    {
        FolderVolume.Copy(image, staging);
        FileOps.SyncFileSystem(staging);
        Directory.CreateDirectory(root);
        Directory.Move(staging, Current);
        FileOps.SyncDirectory(root);
    }

    internal void End() => Directory.Move(Current, Path.Combine(root, $"ended-{FileOps.Status(Current)!.Value.Inode}"));

    /// <summary>Uses hard links, so a task that still runs on the copy goes on writing the volume's file. It can be repeated.</summary>
    /// <returns>The files that have got another name.</returns>
    internal List<string> Merge(string ended, WriteScanner ofCopy, WriteScanner ofVolume, string staging)
    {
        var (copy, volume, renamed) = (new FolderTree(ended), new FolderTree(top), new List<string>());
        var sent = ofCopy.Sent.ByName();
        foreach (var (name, status) in copy.Walk("").Skip(1))
        {
            var present = volume.Status(name);
            if (status.Kind == FileKind.Directory)
            {
                if (present is null && !sent.ContainsKey(name))
                    MakeDirectory(volume, name, status);
                continue;
            }

            if (present?.Inode == status.Inode || !ofCopy.IsWritten(name, status))
                continue;
            var isTaken = present is { } other && (other.Kind == FileKind.Directory || ofVolume.IsWritten(name, other));
            var target = isTaken ? name + ConflictSuffix : name;
            if (isTaken)
                renamed.Add(target);
            using var from = copy.OpenDirectory(FileManifest.ParentOf(name));
            if (from is null || volume.Status(target)?.Inode == status.Inode)
                continue;
            using var to = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(name));
            FileOps.MakeHardLink(FolderTree.PathIn(from, name), $"{staging}/link");
            FileOps.Rename($"{staging}/link", FolderTree.PathIn(to, target));
        }

        FileOps.SyncFileSystem(top);
        return renamed;
    }

    private static void MakeDirectory(FolderTree volume, string name, FileStatus like)
    {
        using var directory = FolderOwners.EnsureDirectory(volume, name);
        FileOps.ChangeOwner(directory, ".", like.Uid, like.Gid);
        FileOps.ChangeMode(directory, ".", like.Permissions);
    }
}
