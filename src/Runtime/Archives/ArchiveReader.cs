using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Runtime.Archives;

/// <summary>The options for unpacking an archive into a container.</summary>
public sealed record ExtractOptions
{
    /// <summary>Refuses to replace a directory by another kind of file, or the other way round.</summary>
    public bool KeepKinds { get; init; }

    /// <summary>The owner of all files; null: the owners that the archive names.</summary>
    public (uint Uid, uint Gid)? Owner { get; init; }

    /// <summary>Converts the owners that the container sees to ids on the host.</summary>
    public OwnerMapper Ids { get; init; } = new(null);

    /// <summary>
    /// Owners are converted only on this device, because the volumes of a stopped container are not ID-mapped. Null: on all devices.
    /// </summary>
    public ulong? MappedDevice { get; init; }

    /// <summary>All files belong to the process that unpacks them, and attributes that only root may set are left out.</summary>
    public bool OwnerIsCaller { get; init; }

    /// <summary>Refuses character and block devices.</summary>
    public bool RefusesDevices { get; init; }

    /// <summary>The archive's own root gives its owner and mode to the target directory.</summary>
    public bool AppliesRoot { get; init; }

    /// <summary>Replaces the first component of every entry's name; null: the names stay as they are.</summary>
    public string? TopName { get; init; }
}

/// <summary>Unpacks a tar below a directory of a container; names and links are followed as the container would follow them.</summary>
public sealed class ArchiveReader(RootedPaths paths, string into, ExtractOptions options) : IDisposable
{
    private readonly List<(string Path, TarEntry Entry)> directories = [];
    private readonly byte[] buffer = new byte[CopyBuffer.Size];
    private readonly ParentFolders parents = new(paths.Directory, NotADirectory);

    public void Read(TarScanner tar, CancellationToken stop)
    {
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            var name = EntryPath.Rename(EntryPath.Clean(entry.Name), options.TopName);
            if (options.RefusesDevices && entry.Kind is TarKind.Character or TarKind.Block)
                throw new InvalidContainerException("path", $"{entry.Name} is a device, which cannot be copied here");
            if (name.Length > 0) // the archive's own root is the target directory, which exists
                Put(name, entry, tar.Content);
            else if (options.AppliesRoot && entry.Kind == TarKind.Directory)
                ApplyMetadata(parents.Open(into), ".", entry);
        }

        // Last, because creating the entries of a directory changed its time.
        for (var i = directories.Count - 1; i >= 0; i--)
        {
            var (path, entry) = directories[i];
            using var parent = paths.Parent(path, out var leaf);
            if (parent is not null && FileOps.Status(parent, leaf) is { Kind: FileKind.Directory })
                FileOps.ChangeTime(parent, leaf, entry.ModifiedSeconds, entry.ModifiedNanoseconds);
        }
    }

    private void Put(string name, TarEntry entry, Stream content)
    {
        var path = into.Length == 0 ? name : $"{into}/{name}";
        var (parentPath, leaf) = EntryPath.Split(path);
        var parent = parents.Open(parentPath);
        Clear(parent, leaf, path, entry);
        switch (entry.Kind)
        {
            case TarKind.Regular:
                WriteFile(parent, leaf, content);
                break;
            case TarKind.Directory:
                if (FileOps.Status(parent, leaf) is null)
                    FileOps.MakeDirectory(parent, leaf, 0x1c0);
                directories.Add((path, entry));
                break;
            case TarKind.Symlink:
                FileOps.MakeSymlink(entry.LinkName, parent, leaf);
                break;
            case TarKind.HardLink:
                Link(parent, leaf, entry);
                return;
            default:
                FileOps.MakeNode(parent, leaf, (uint)Kind(entry.Kind) | 0x180, entry.DeviceMajor, entry.DeviceMinor);
                break;
        }

        ApplyMetadata(parent, leaf, entry);
    }

    private static FileKind Kind(TarKind kind) => kind switch
    {
        TarKind.Character => FileKind.Character,
        TarKind.Block => FileKind.Block,
        TarKind.Fifo => FileKind.Fifo,
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    private void WriteFile(SafeFileHandle parent, string leaf, Stream content)
    {
        using var file = FileOps.CreateFile(parent, leaf, 0x180);
        var offset = 0L;
        for (int read; (read = content.Read(buffer)) > 0; offset += read)
            RandomAccess.Write(file, buffer.AsSpan(0, read), offset);
    }

    private void Link(SafeFileHandle parent, string leaf, TarEntry entry)
    {
        var target = EntryPath.Rename(EntryPath.Clean(entry.LinkName), options.TopName);
        using var from = paths.Parent(into.Length == 0 ? target : $"{into}/{target}", out var targetLeaf);
        if (from is null || FileOps.Status(from, targetLeaf) is not { Kind: not FileKind.Directory })
            throw new InvalidContainerException(
                "path", $"the archive links {entry.Name} to {entry.LinkName}, which is not a file in the archive");
        FileOps.MakeHardLink(from, targetLeaf, parent, leaf);
    }

    /// <summary>The owner comes first, because chown clears set-id bits and capabilities.</summary>
    private void ApplyMetadata(SafeFileHandle parent, string leaf, TarEntry entry)
    {
        var (uid, gid) = options.Owner ?? (entry.Uid, entry.Gid);
        if (!options.OwnerIsCaller)
        {
            if (options.MappedDevice is not { } mapped || FileOps.Status(parent, ".")?.Device == mapped)
                (uid, gid) = options.Ids.ToHost(uid, gid);
            FileOps.ChangeOwner(parent, leaf, uid, gid);
        }

        if (entry.Kind != TarKind.Symlink)
            EntryMode.Set(parent, leaf, entry.Mode);
        foreach (var (name, value) in entry.Xattrs.Where(
            x => options.OwnerIsCaller
                ? x.Key.StartsWith("user.", StringComparison.Ordinal)
                : !x.Key.StartsWith("trusted.", StringComparison.Ordinal)))
            ExtendedAttributes.SetIfSupported(parent, leaf, name, value.AsSpan());
        FileOps.ChangeTime(parent, leaf, entry.ModifiedSeconds, entry.ModifiedNanoseconds);
    }

    private void Clear(SafeFileHandle parent, string leaf, string path, TarEntry entry)
    {
        if (FileOps.Status(parent, leaf) is not { } old)
            return;
        var (was, comes) = (old.Kind == FileKind.Directory, entry.Kind == TarKind.Directory);
        if (was && comes)
            return;
        if (options.KeepKinds && was != comes)
        {
            throw new InvalidContainerException("path", was
                ? $"cannot overwrite directory \"/{path}\" with non-directory \"{entry.Name}\""
                : $"cannot overwrite non-directory \"/{path}\" with directory \"{entry.Name}\"");
        }

        if (was)
            FileTree.Delete(parent, leaf);
        else
            FileOps.RemoveFile(parent, leaf);
    }

    private static InvalidContainerException NotADirectory(string path) =>
        new("path", $"/{path} is not a directory, so nothing can be unpacked below it");

    public void Dispose() => parents.Dispose();
}
