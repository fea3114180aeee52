using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The directory <c>.glusterfs</c>, by which the server finds a file from its id (GFID). The id is an attribute of the file, so copies and
/// backups have it. The index is not copied: it has a hard link for each file, and a symbolic link for each directory.
/// </summary>
/// <param name="data">The volume's data, or a received copy's. The index is beside it.</param>
internal sealed class GfidIndex(string data)
{
    internal const string IdAttribute = "trusted.gfid";

    private const string Name = ".glusterfs", OwnAttributes = "trusted.glusterfs.";
    private const uint PrivateMode = 0x1c0;

    private readonly string brick = Path.GetDirectoryName(data)!;

    internal bool Exists => Directory.Exists(Folder);

    private string Folder => Path.Combine(brick, Name);

    /// <summary>
    /// Makes the index match the files, while no server runs. The server would do that at the next lookup by name, which is too late for
    /// a client that has the file open. False: the disk is full, and some files are missing from it.
    /// </summary>
    internal Task<bool> UpdateAsync(CancellationToken stop) => Task.Run(() => Update(space: null, stop), stop);

    /// <summary>Indexes a received copy, so that a move leaves little to do. It changes no file, and stops at the disk's floor.</summary>
    internal void BuildAhead(SpaceGuard space, CancellationToken stop) => Update(space, stop);

    /// <summary>Follows the data to another folder of the same disk.</summary>
    internal void MoveBeside(string movedData)
    {
        if (Exists)
            FileOps.Rename(Folder, new GfidIndex(movedData).Folder);
    }

    /// <summary>The files keep their ids.</summary>
    internal void Delete() => FileTree.Delete(Folder);

    /// <summary>Leaves a plain folder. The index goes last, so that its presence says that work is left.</summary>
    internal Task RemoveAsync(CancellationToken stop) => Task.Run(() =>
    {
        using var top = FileOps.OpenDirectory(brick);
        RemoveAttributes(top, Path.GetFileName(data), stop);
        RemoveAttributes(top);
        Delete();
    }, stop);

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

    private bool Update(SpaceGuard? space, CancellationToken stop)
    {
        using var top = FileOps.OpenDirectory(brick);
        if (FileOps.Status(data)?.Device != FileOps.Status(top).Device)
            throw new IOException($"{data} is a mount or a subvolume of its own, so its files cannot be linked into {Folder}");
        using var handles = OpenHandles();
        return new IndexUpdate(handles, space, stop).Run(top, Path.GetFileName(data));
    }

    /// <summary>
    /// The server looks for a file in a directory for each of the first two bytes of its id. Those 65,536 directories would take 256 MiB,
    /// so all of the first level are one.
    /// </summary>
    private SafeFileHandle OpenHandles()
    {
        const string first = "00";
        if (FileOps.Status(Path.Combine(Folder, "ff"))?.Kind != FileKind.Symlink)
        {
            Delete();
            Directory.CreateDirectory(Folder, (UnixFileMode)PrivateMode);
            using var index = FileOps.OpenDirectory(Folder);
            FileOps.MakeDirectory(index, first, PrivateMode);
            for (var other = 1; other <= byte.MaxValue; other++)
                FileOps.MakeSymlink(first, index, Convert.ToHexStringLower([(byte)other]));
        }

        return FileOps.OpenDirectory(Path.Combine(Folder, first));
    }
}
