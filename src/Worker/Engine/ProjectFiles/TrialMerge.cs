using Orchestrator.Linux;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// Repeats in the volume what the tasks of a trial have done in their copy: deletions, renames, new files, owners and modes. It loses no
/// byte that the serving tasks have written. Files pass as hard links, so a task that still runs on the copy writes the volume's file.
/// </summary>
internal sealed class TrialMerge(WriteScanner ofCopy, WriteScanner ofVolume, TrialBaseline baseline)
{
    /// <summary>Ends the name of a trial's file if the serving tasks have written one with the same name.</summary>
    private const string ConflictSuffix = ".orch-trial";

    private readonly FolderTree volume = ofVolume.Tree;
    private readonly Dictionary<string, FileEntry> sent = ofCopy.Sent.ByName();
    private readonly List<(string Name, FileStatus Status)> found = [.. ofCopy.Tree.Walk("")];
    private readonly List<string> conflicts = [];

    /// <summary>The files that the copy has under any name. The volume loses no byte with one of their other names.</summary>
    private HashSet<ulong> Inodes => field ??= [.. found.Select(entry => entry.Status.Inode)];

    /// <param name="staging">An empty directory on the volume's file system.</param>
    /// <returns>The files that have got another name, and those that stay because a task has written them.</returns>
    internal List<string> Run(string staging)
    {
        var kinds = found.ToDictionary(entry => entry.Name, entry => entry.Status.Kind, StringComparer.Ordinal);
        foreach (var (name, began) in baseline.Entries.OrderByDescending(entry => entry.Key, StringComparer.Ordinal))
        {
            if (volume.Status(name) is { } present && kinds.GetValueOrDefault(name) != present.Kind)
                Delete(name, present, began);
        }

        foreach (var (name, status) in found)
        {
            var began = baseline.Entries.GetValueOrDefault(name);
            if (began?.IsStillShared(status) == true)
                continue;
            if (status.Kind == FileKind.Directory)
                AddDirectory(name, status, began);
            else if (volume.Status(name)?.Inode != status.Inode && ofCopy.IsWritten(name, status))
                Link(name, status, staging);
            if (began is not null)
                CopyAttributes(name, status, began);
        }

        return conflicts;
    }

    /// <summary>After a failed trial the volume keeps its own version of a file that the trial's release had changed.</summary>
    private void Delete(string name, FileStatus present, BaselineEntry began)
    {
        using var parent = volume.OpenDirectory(FileManifest.ParentOf(name));
        if (parent is null)
            return;
        if (present.Kind == FileKind.Directory)
        {
            if (volume.List(name).Count == 0)
                FileOps.RemoveDirectory(parent, FolderTree.LeafOf(name));
            return;
        }

        var isRenamed = present.Inode == began.Inode && Inodes.Contains(present.Inode);
        if (isRenamed || volume.Has(sent.GetValueOrDefault(name)))
            FileOps.RemoveFile(parent, FolderTree.LeafOf(name));
        else if (present.Inode == began.Inode)
            conflicts.Add(name);
    }

    private void AddDirectory(string name, FileStatus status, BaselineEntry? began)
    {
        var isNew = began is null && !sent.ContainsKey(name);
        if (isNew && volume.Status(name) is null)
            FolderOwners.EnsureDirectoryLike(volume, name, status);
    }

    private void Link(string name, FileStatus status, string staging)
    {
        var isTaken = volume.Status(name) is { } present && HasOtherWrite(name, present);
        var target = isTaken ? name + ConflictSuffix : name;
        if (isTaken)
            conflicts.Add(target);
        using var from = ofCopy.Tree.OpenDirectory(FileManifest.ParentOf(name));
        if (from is null || volume.Status(target)?.Inode == status.Inode)
            return;
        using var to = FolderOwners.EnsureDirectory(volume, FileManifest.ParentOf(name));
        FileOps.MakeHardLink(FolderTree.PathIn(from, name), $"{staging}/link");
        FileOps.Rename($"{staging}/link", FolderTree.PathIn(to, target));
    }

    private bool HasOtherWrite(string name, FileStatus present) =>
        present.Kind == FileKind.Directory || (!Inodes.Contains(present.Inode) && ofVolume.IsWritten(name, present));

    private void CopyAttributes(string name, FileStatus status, BaselineEntry began)
    {
        var hasNewOwner = (status.Uid, status.Gid) != (began.Uid, began.Gid);
        var hasNewMode = status.Permissions != began.Mode;
        using var parent = hasNewOwner || hasNewMode ? volume.OpenDirectory(FileManifest.ParentOf(name)) : null;
        var leaf = FolderTree.LeafOf(name);
        if (parent is null || FileOps.Status(parent, leaf) is not { } present || present.Kind != status.Kind)
            return;
        if (hasNewOwner)
            FileOps.ChangeOwner(parent, leaf, status.Uid, status.Gid);
        if (hasNewMode)
            FolderOwners.ChangeMode(parent, leaf, status.Permissions);
    }
}
