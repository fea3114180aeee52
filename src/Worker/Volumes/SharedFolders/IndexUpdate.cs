using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>One comparison of a <see cref="GfidIndex"/> with its files. A file that it has already costs one system call.</summary>
/// <param name="handles">Has a directory for the second byte of each id.</param>
/// <param name="space">Set for a received copy, whose files must stay as they were sent.</param>
internal sealed class IndexUpdate(SafeFileHandle handles, SpaceGuard? space, CancellationToken stop)
{
    private const int IdBytes = 16, EntryBytes = 64, BlockBytes = 4096;
    private const uint PrivateMode = 0x1c0;

    private static readonly Guid RootId = new("00000000-0000-0000-0000-000000000001");

    /// <summary>The inode of each handle that the index had at the start.</summary>
    private readonly Dictionary<Guid, ulong> listed = [];

    /// <summary>The ids that a file has been found for. The root's handle is the server's.</summary>
    private readonly HashSet<Guid> taken = [RootId];

    private bool isComplete = true;

    /// <summary>False: the disk is full.</summary>
    internal bool Run(SafeFileHandle brick, string data)
    {
        foreach (var name in FileTree.Names(handles))
        {
            using var bucket = FileOps.OpenDirectory(handles, name);
            foreach (var (handle, inode) in FileTree.Entries(bucket))
            {
                if (Guid.TryParse(handle, out var id))
                    listed[id] = inode;
            }
        }

        Add(brick, data, LinkTo(RootId, GlusterFs.DataName));
        foreach (var unused in listed.Keys.Where(id => !taken.Contains(id)))
            FileOps.RemoveFile(handles, PathOf(unused));
        return isComplete;
    }

    private static string PathOf(Guid id) => $"{id.ToString()[2..4]}/{id}";

    private static string LinkTo(Guid parent, string name) => $"../../{parent.ToString()[..2]}/{PathOf(parent)}/{name}";

    private static Guid? ToId(byte[]? attribute) => attribute is { Length: IdBytes } ? new(attribute, bigEndian: true) : null;

    private void AddChildren(SafeFileHandle directory, Guid directoryId)
    {
        var path = FileOps.PathOf(directory);
        foreach (var (name, inode) in FileTree.Entries(directory))
        {
            stop.ThrowIfCancellationRequested();
            if (FindId($"{path}/{name}") is { } id && listed.GetValueOrDefault(id) == inode)
                taken.Add(id);
            else
                Add(directory, name, LinkTo(directoryId, name));
        }

        // A task without the key can write meanwhile.
        static Guid? FindId(string file)
        {
            try
            {
                return ToId(ExtendedAttributes.Get(file, GfidIndex.IdAttribute));
            }
            catch (LinuxException gone) when (gone.Errno == Errno.ENOENT)
            {
                return null;
            }
        }
    }

    /// <param name="link">The content of its handle, if it is a directory.</param>
    private void Add(SafeFileHandle parent, string name, string link)
    {
        using var file = Inodes.Pin(parent, name);
        if (file is null)
            return;
        var status = FileOps.Status(file);
        var id = ToId(ExtendedAttributes.Get(file, GfidIndex.IdAttribute));
        try
        {
            if (id is not { } own || BelongsToOther(own, status))
                id = space is null ? Renumber(file) : null;
            if (id is { } known && taken.Add(known))
                Link(known, (parent, name), status, link);
        }
        catch (LinuxException full) when (space is null && full.Errno is Errno.ENOSPC or Errno.EDQUOT)
        {
            isComplete = false; // the tasks need the server to delete files
        }

        if (status.Kind != FileKind.Directory || id is not { } directory)
            return;
        FileTree.EnsureStackSpace(name);
        AddChildren(file, directory);
    }

    /// <summary>Two files with one id, as after "cp -a" on the host, would be one file to the clients.</summary>
    private bool BelongsToOther(Guid id, FileStatus status)
    {
        if (status.Kind == FileKind.Directory)
            return taken.Contains(id);
        using var linked = listed.ContainsKey(id) || taken.Contains(id) ? Inodes.Pin(handles, PathOf(id)) : null;
        if (linked is null)
            return false;
        var other = FileOps.Status(linked);
        if (other.Inode == status.Inode)
            return false;
        return taken.Contains(id) || (other.Links > 1 && ToId(ExtendedAttributes.Get(linked, GfidIndex.IdAttribute)) == id);
    }

    private static Guid Renumber(SafeFileHandle file)
    {
        var id = Guid.NewGuid();
        ExtendedAttributes.Set(file, GfidIndex.IdAttribute, id.ToByteArray(bigEndian: true));
        return id;
    }

    private void Link(Guid id, (SafeFileHandle Parent, string Name) file, FileStatus status, string link)
    {
        var (handle, isDirectory) = (PathOf(id), status.Kind == FileKind.Directory);
        if (listed.ContainsKey(id) && FileOps.Status(handles, handle) is { } present)
        {
            var presentLink = present.Kind == FileKind.Symlink ? FileOps.ReadLink($"{FileOps.PathOf(handles)}/{handle}") : null;
            if (isDirectory ? presentLink == link : present.Inode == status.Inode)
                return;
            FileOps.RemoveFile(handles, handle);
        }

        var needsBucket = FileOps.Status(handles, handle[..2]) is null;
        space?.Use(EntryBytes + (isDirectory ? BlockBytes : 0) + (needsBucket ? BlockBytes : 0));
        if (needsBucket)
            FileOps.MakeDirectory(handles, handle[..2], PrivateMode);
        if (isDirectory)
            FileOps.MakeSymlink(link, handles, handle);
        else
            FileOps.MakeHardLink(file.Parent, file.Name, handles, handle);
    }
}
