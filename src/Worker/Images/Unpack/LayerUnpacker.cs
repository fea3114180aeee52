using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>
/// Writes the entries of a tar below one directory, in the form that overlayfs needs for a lower layer. Every path is resolved with the
/// directory as root (openat2 RESOLVE_IN_ROOT), so no name and no link, absolute or not, reaches outside.
/// </summary>
internal sealed class LayerUnpacker : IDisposable
{
    private readonly FreeSpaceGuard spaceGuard;
    private readonly WhiteoutMode whiteouts;
    private readonly SafeFileHandle root;
    private readonly ParentFolders parents;
    private readonly List<TarEntry> directories = [];
    private readonly Dictionary<string, bool> isNamed = new(StringComparer.Ordinal);
    private readonly byte[] buffer = new byte[CopyBuffer.Size];

    /// <param name="space">Null: it does not wait for the clean-up.</param>
    internal LayerUnpacker(string directory, WhiteoutMode whiteouts, SpaceRequests? space = null)
    {
        this.whiteouts = whiteouts;
        Folder = directory;
        spaceGuard = new(directory, space);
        root = FileOps.OpenDirectory(directory);
        parents = new(path => FileOps.FindDirectoryInRoot(root, path), UnresolvedPath);
    }

    internal string Folder { get; }

    /// <summary>Bytes of regular files written so far.</summary>
    internal long Size { get; private set; }

    /// <summary>Whether an entry has taken the place of an earlier one, so that the directory may lack content of the archive.</summary>
    internal bool HasReplaced { get; private set; }

    /// <summary>The directories that have entries below them, but no entry of their own.</summary>
    internal List<string> Implied => [.. isNamed.Where(folder => !folder.Value).Select(folder => folder.Key)];

    /// <summary>Unpacks all entries of <paramref name="tar"/>.</summary>
    /// <param name="split">The stream that <paramref name="tar"/> reads, if its split is wanted.</param>
    /// <exception cref="ImageException">The archive is damaged or too large.</exception>
    /// <exception cref="IOException">The disk has too little free space.</exception>
    internal void Unpack(TarScanner tar, CancellationToken stop, TarSplitWriter? split = null)
    {
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            split?.Begin(entry);
            Add(entry, tar.Content);
        }
        Finish();
    }

    /// <summary>Writes one entry if it is within the limits. Call <see cref="Finish"/> after the last one.</summary>
    internal void Add(TarEntry entry, Stream content)
    {
        if (entry.Size > FreeSpaceGuard.MaxLayerBytes - Size)
            throw FreeSpaceGuard.TooLarge($"the unpacked content with {entry.Name} ({entry.Size} bytes)");
        spaceGuard.Demand(entry.Size + DiskFloor.EntryBytes);
        try
        {
            Apply(entry, content);
        }
        catch (LinuxException e)
        {
            throw ImageException.Bad($"cannot unpack {entry.Name}: {e.Message}", e);
        }
    }

    /// <summary>Sets the directories' times, which the writing of their children has changed.</summary>
    internal void Finish()
    {
        for (var i = directories.Count - 1; i >= 0; i--)
        {
            var entry = directories[i];
            var (parent, leaf) = EntryPath.Split(entry.Name);
            if (leaf.Length == 0)
                leaf = ".";
            var handle = parents.Open(parent);
            // A later entry may have put something else in its place.
            if (FileOps.Status(handle, leaf) is { Kind: FileKind.Directory })
                FileOps.ChangeTime(handle, leaf, entry.ModifiedSeconds, entry.ModifiedNanoseconds);
        }
        directories.Clear();
    }

    /// <summary>Writes one entry. Call <see cref="Finish"/> after the last one.</summary>
    internal void Apply(TarEntry entry, Stream content)
    {
        var path = EntryPath.Clean(entry.Name);
        if (path.Length == 0)
        {
            if (entry.Kind != TarKind.Directory)
                throw ImageException.Bad($"the archive has a root that is not a directory: \"{entry.Name}\"");
            Describe(root, ".", entry);
            directories.Add(entry with { Name = "" });
            return;
        }
        var (parentPath, leaf) = EntryPath.Split(path);
        var parent = parents.Open(parentPath);
        for (var above = parentPath; above.Length > 0 && isNamed.TryAdd(above, false);)
            above = EntryPath.Split(above).Parent;
        if (entry.Kind == TarKind.Directory)
            isNamed[path] = true;
        if (whiteouts == WhiteoutMode.Convert && Whiteouts.Parse(leaf) is { Kind: not WhiteoutKind.None } whiteout)
        {
            Hide(parent, whiteout.Kind, whiteout.Hidden);
            return;
        }
        Clear(parent, leaf, entry.Kind);
        Create(parent, leaf, entry, content);
        if (entry.Kind == TarKind.HardLink)
            return;
        Describe(parent, leaf, entry);
        if (entry.Kind == TarKind.Directory)
            directories.Add(entry with { Name = path });
    }

    private static void Hide(SafeFileHandle parent, WhiteoutKind kind, string hidden)
    {
        if (kind == WhiteoutKind.Opaque)
            ExtendedAttributes.Set(parent, ".", Whiteouts.OpaqueXattr, "y"u8);
        else if (kind == WhiteoutKind.Hides && FileOps.Status(parent, hidden) is null)
            FileOps.MakeNode(parent, hidden, (uint)FileKind.Character, 0, 0);
    }

    private void Create(SafeFileHandle parent, string leaf, TarEntry entry, Stream content)
    {
        switch (entry.Kind)
        {
            case TarKind.Regular:
                WriteFile(parent, leaf, content);
                break;
            case TarKind.Directory:
                if (FileOps.Status(parent, leaf) is null)
                    FileOps.MakeDirectory(parent, leaf, 0x1c0);
                break;
            case TarKind.Symlink:
                FileOps.MakeSymlink(entry.LinkName, parent, leaf);
                break;
            case TarKind.HardLink:
                Link(parent, leaf, entry);
                break;
            case TarKind.Character:
                FileOps.MakeNode(parent, leaf, (uint)FileKind.Character | 0x180, entry.DeviceMajor, entry.DeviceMinor);
                break;
            case TarKind.Block:
                FileOps.MakeNode(parent, leaf, (uint)FileKind.Block | 0x180, entry.DeviceMajor, entry.DeviceMinor);
                break;
            case TarKind.Fifo:
                FileOps.MakeNode(parent, leaf, (uint)FileKind.Fifo | 0x180, 0, 0);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    private void WriteFile(SafeFileHandle parent, string leaf, Stream content)
    {
        using var file = FileOps.CreateFile(parent, leaf, 0x180);
        var offset = 0L;
        for (int read; (read = content.Read(buffer)) > 0; offset += read)
        {
            if (offset > 0)
                spaceGuard.Demand(read); // other transfers may have taken the space since the file began
            RandomAccess.Write(file, buffer.AsSpan(0, read), offset);
        }
        Size += offset;
    }

    private void Link(SafeFileHandle parent, string leaf, TarEntry entry)
    {
        var (targetParent, targetLeaf) = EntryPath.Split(EntryPath.Clean(entry.LinkName));
        using var from = FileOps.FindDirectoryInRoot(root, targetParent);
        if (from is null || targetLeaf.Length == 0 || FileOps.Status(from, targetLeaf) is not { } target)
            throw ImageException.Bad($"the archive links {entry.Name} to {entry.LinkName}, which it does not contain");
        if (target.Kind == FileKind.Directory)
            throw ImageException.Bad($"the archive links {entry.Name} to the directory {entry.LinkName}");
        FileOps.MakeHardLink(from, targetLeaf, parent, leaf);
    }

    /// <summary>Sets the owner first, because chown removes set-id bits and capabilities.</summary>
    private static void Describe(SafeFileHandle parent, string leaf, TarEntry entry)
    {
        FileOps.ChangeOwner(parent, leaf, entry.Uid, entry.Gid);
        if (entry.Kind != TarKind.Symlink)
            FileOps.ChangeMode(parent, leaf, entry.Mode);
        foreach (var (name, value) in entry.Xattrs)
        {
            // Overlayfs's own attributes would let a layer redirect directories. Only whiteouts may set them.
            if (!name.StartsWith("trusted.overlay.", StringComparison.Ordinal))
                ExtendedAttributes.SetIfSupported(parent, leaf, name, value.AsSpan());
        }
        FileOps.ChangeTime(parent, leaf, entry.ModifiedSeconds, entry.ModifiedNanoseconds);
    }

    private void Clear(SafeFileHandle parent, string leaf, TarKind comes)
    {
        if (FileOps.Status(parent, leaf) is not { } old || (old.Kind == FileKind.Directory && comes == TarKind.Directory))
            return;
        HasReplaced = true;
        FileTree.Delete(parent, leaf);
    }

    private static ImageException UnresolvedPath(string path) =>
        ImageException.Bad($"the archive puts files below {path}, which is a link to something it does not contain");

    public void Dispose()
    {
        parents.Dispose();
        root.Dispose();
    }
}

/// <summary>The handling of whiteout names during unpacking.</summary>
internal enum WhiteoutMode
{
    /// <summary>They become overlayfs's devices and attributes.</summary>
    Convert,

    /// <summary>They are plain files (a build context, a root file system).</summary>
    Keep,
}
