using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The directory <c>.glusterfs</c>, by which the server finds a file from its id (GFID). The id is an attribute of the file, so copies and
/// backups have it. The index is not copied: it has a hard link for each file, and a symbolic link for each directory.
/// </summary>
/// <param name="data">The volume's data. The index is beside it.</param>
internal sealed class GfidIndex(string data)
{
    private const string Name = ".glusterfs", IdAttribute = "trusted.gfid", OwnAttributes = "trusted.glusterfs.";
    private const string RootId = "00000000-0000-0000-0000-000000000001";
    private const int IdBytes = 16;
    private const uint PrivateMode = 0x1c0;

    private readonly string brick = Path.GetDirectoryName(data)!;

    internal bool Exists => Directory.Exists(Folder);

    private string Folder => Path.Combine(brick, Name);

    /// <summary>
    /// Makes the index match the files, while no server runs. The server would do that at the next lookup by name, which is too late for
    /// a client that has the file open.
    /// </summary>
    internal Task RebuildAsync(CancellationToken stop) => Task.Run(() =>
    {
        using var top = FileOps.OpenDirectory(brick);
        if (FileOps.Status(data)?.Device != FileOps.Status(top).Device)
            throw new IOException($"{data} is a mount or a subvolume of its own, so its files cannot be linked into {Folder}");
        using var index = OpenOrCreate(top, Name);
        Prune(index, keepsDirectories: false, stop);
        Add(index, top, Path.GetFileName(data), RootId, stop);
    }, stop);

    /// <summary>Frees the files that were deleted or replaced without the server, as by a deploy. The server may run.</summary>
    internal Task PruneAsync(CancellationToken stop) => Task.Run(() =>
    {
        using var index = FileOps.OpenDirectory(Folder);
        Prune(index, keepsDirectories: true, stop);
    }, stop);

    /// <summary>Leaves a plain folder. The index goes last, so that its presence says that work is left.</summary>
    internal Task RemoveAsync(CancellationToken stop) => Task.Run(() =>
    {
        using var top = FileOps.OpenDirectory(brick);
        RemoveAttributes(top, Path.GetFileName(data), stop);
        RemoveAttributes(top);
        FileTree.Delete(top, Name);
    }, stop);

    private static void Prune(SafeFileHandle index, bool keepsDirectories, CancellationToken stop)
    {
        foreach (var first in FileTree.Names(index).Where(name => name.Length == 2))
        {
            using var outer = FileOps.OpenDirectory(index, first);
            foreach (var second in FileTree.Names(outer))
            {
                stop.ThrowIfCancellationRequested();
                using var inner = FileOps.OpenDirectory(outer, second);
                foreach (var id in FileTree.Names(inner).Where(id => IsUnlinked(FileOps.Status(inner, id))))
                    FileTree.Delete(inner, id);
            }
        }

        bool IsUnlinked(FileStatus? entry) => entry is { Links: 1 } found && (found.Kind == FileKind.Regular || !keepsDirectories);
    }

    private static void Add(SafeFileHandle index, SafeFileHandle parent, string name, string parentId, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var file = Inodes.Pin(parent, name);
        if (file is null)
            return;
        var status = FileOps.Status(file);
        var id = ExtendedAttributes.Get(file, IdAttribute) is { Length: IdBytes } bytes ? new Guid(bytes, bigEndian: true) : Guid.Empty;

        // Two files with one id, as after "cp -a" on the host, would be one file to the clients.
        while (id == Guid.Empty || !TryLink(index, id.ToString(), (parent, parentId), name, status))
        {
            id = Guid.NewGuid();
            ExtendedAttributes.Set(file, IdAttribute, id.ToByteArray(bigEndian: true));
        }

        if (status.Kind != FileKind.Directory)
            return;
        FileTree.EnsureStackSpace(name);
        foreach (var child in FileTree.Names(file))
            Add(index, file, child, id.ToString(), stop);
    }

    private static bool TryLink(
        SafeFileHandle index, string id, (SafeFileHandle Handle, string Id) parent, string name, FileStatus status)
    {
        using var outer = OpenOrCreate(index, id[..2]);
        using var inner = OpenOrCreate(outer, id[2..4]);
        if (FileOps.Status(inner, id) is { } linked)
            return linked.Inode == status.Inode;
        if (status.Kind == FileKind.Directory)
            FileOps.MakeSymlink($"../../{parent.Id[..2]}/{parent.Id[2..4]}/{parent.Id}/{name}", inner, id);
        else
            FileOps.MakeHardLink(parent.Handle, name, inner, id);
        return true;
    }

    private static SafeFileHandle OpenOrCreate(SafeFileHandle parent, string name)
    {
        if (FileOps.Status(parent, name) is null)
            FileOps.MakeDirectory(parent, name, PrivateMode);
        return FileOps.OpenDirectory(parent, name);
    }

    private static void RemoveAttributes(SafeFileHandle parent, string name, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var file = Inodes.Pin(parent, name);
        if (file is null)
            return;
        RemoveAttributes(file);
        if (FileOps.Status(file).Kind != FileKind.Directory)
            return;
        FileTree.EnsureStackSpace(name);
        foreach (var child in FileTree.Names(file))
            RemoveAttributes(file, child, stop);
    }

    private static void RemoveAttributes(SafeFileHandle file)
    {
        foreach (var attribute in ExtendedAttributes.List(file).Where(IsOwn))
            ExtendedAttributes.Remove(file, attribute);

        static bool IsOwn(string attribute) => attribute == IdAttribute || attribute.StartsWith(OwnAttributes, StringComparison.Ordinal);
    }
}
