using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>
/// Lets a program write in the volume of a folder. The files arrive with the owners that they have on the client's machine, as Compose
/// would show them. Those of the folder's owner pass to the first program that cannot write there.
/// </summary>
internal static class FolderOwners
{
    /// <summary>On the volume's top folder: the user who has the sender's files now.</summary>
    private const string OwnerAttribute = "trusted.orch.owner";

    /// <param name="image">Null: no deploy has filled the volume, so only the top folder has to pass.</param>
    /// <param name="subpath">The part of the volume that the program mounts.</param>
    internal static void Admit(string top, PackedFiles? image, string subpath, OciUser user)
    {
        var volume = new FolderTree(top);
        var sender = image?.Owner ?? 0;
        var taker = ReadOwner(top);

        // A program that runs as the sender could write under Compose, so it gets the files back.
        var takes = user.Uid == sender || (taker is null && volume.Status(subpath) is { } status && !CanWrite(status, user));
        if (user.Uid == 0 || user.Uid == taker || !takes)
            return;
        var former = taker ?? sender;
        var names = image?.Manifest.Entries.Select(entry => entry.Name) ?? [""];
        foreach (var name in former == user.Uid ? [] : names.Append(subpath))
        {
            using var parent = volume.OpenDirectory(FileManifest.ParentOf(name));
            if (parent is not null && FileOps.Status(parent, FolderTree.LeafOf(name)) is { } found && found.Uid == former)
                FileOps.ChangeOwner(parent, FolderTree.LeafOf(name), user.Uid, found.Gid);
        }

        ExtendedAttributes.Set(top, OwnerAttribute, Encoding.ASCII.GetBytes(user.Uid.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>Opens a directory. A missing one is made with the owner and the mode of its parent.</summary>
    internal static SafeFileHandle EnsureDirectory(FolderTree volume, string name)
    {
        if (volume.OpenDirectory(name) is { } existing)
            return existing;
        using var parent = EnsureDirectory(volume, FileManifest.ParentOf(name));
        var above = FileOps.Status(parent);
        var leaf = FolderTree.LeafOf(name);
        FileOps.MakeDirectory(parent, leaf, above.Permissions);
        FileOps.ChangeOwner(parent, leaf, above.Uid, above.Gid);
        ChangeMode(parent, leaf, above.Permissions);
        return FileOps.OpenDirectory(parent, leaf);
    }

    /// <summary>Makes a missing directory, and gives it the owner and the mode of another.</summary>
    internal static void EnsureDirectoryLike(FolderTree volume, string name, FileStatus like)
    {
        using var directory = EnsureDirectory(volume, name);
        FileOps.ChangeOwner(directory, ".", like.Uid, like.Gid);
        FileOps.ChangeMode(directory, ".", like.Permissions);
    }

    /// <summary>For a copy whose files have the owners of the volume's.</summary>
    internal static void CopyOwner(string top, string copy)
    {
        if (ExtendedAttributes.Get(top, OwnerAttribute) is { } owner)
            ExtendedAttributes.Set(copy, OwnerAttribute, owner);
    }

    /// <summary>Through a descriptor: chmod(2) would follow a link that a running container has just put in the file's place.</summary>
    internal static void ChangeMode(SafeFileHandle parent, string leaf, uint mode)
    {
        if (FileOps.Status(parent, leaf)?.Kind is not (FileKind.Regular or FileKind.Directory))
            return;
        using var file = FileOps.OpenForReading(parent, leaf);
        File.SetUnixFileMode(file, (UnixFileMode)mode);
    }

    private static uint? ReadOwner(string top) =>
        uint.TryParse(ExtendedAttributes.Get(top, OwnerAttribute), CultureInfo.InvariantCulture, out var uid) ? uid : null;

    private static bool CanWrite(FileStatus status, OciUser user)
    {
        var mode = (UnixFileMode)status.Permissions;
        if (status.Uid == user.Uid)
            return true;
        return mode.HasFlag(status.Gid == user.Gid ? UnixFileMode.GroupWrite : UnixFileMode.OtherWrite);
    }
}
