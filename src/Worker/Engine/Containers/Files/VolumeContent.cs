using Microsoft.Win32.SafeHandles;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers.Files;

/// <summary>The owner of the files that are copied into a volume. With neither member set, it is that of their directory.</summary>
internal sealed record VolumeUpload
{
    public (uint Uid, uint Gid)? Owner { get; init; }

    /// <summary>The files keep the owners that the archive names.</summary>
    public bool KeepsOwners { get; init; }
}

/// <summary>Reads and writes the files of an open volume. Its directory is the root of all paths and links, so none leads out.</summary>
internal sealed class VolumeContent(string volume, SafeFileHandle root)
{
    private readonly RootedPaths paths = new(root);

    /// <exception cref="VolumeException">The path does not exist.</exception>
    internal PathStat Stat(string path) => Find(path).Stat;

    /// <summary>Writes the file or directory at the path as a tar. A link at the end of the path is archived as a link.</summary>
    /// <param name="begin">Receives the status of the path, and returns the stream to write to.</param>
    /// <exception cref="VolumeException">The path does not exist.</exception>
    internal void Read(string path, Func<PathStat, Stream> begin, CancellationToken stop)
    {
        var (stat, resolved) = Find(path);
        using var parent = paths.Parent(resolved, out var leaf) ?? throw Missing(path, "");
        var name = stat.Name == "/" ? "." : stat.Name;
        new ArchiveWriter(begin(stat), new OwnerMapper(null), stop).Write(parent, leaf.Length == 0 ? "." : leaf, name);
    }

    /// <summary>Unpacks a tar below a directory, which is created if it is missing. The files are on the disk when it returns.</summary>
    internal void Extract(string path, VolumeUpload upload, Stream archive, CancellationToken stop)
    {
        var into = paths.Resolve(path, FinalSymlink.Followed);

        // An image gives its owner only to an empty volume, so the first copy has to do that.
        var isFirst = (upload.KeepsOwners || upload.Owner is not null) && !FileTree.Names(root).Any();
        if (isFirst && upload.Owner is var (uid, gid))
            FileOps.ChangeOwner(root, ".", uid, gid);
        var owner = upload.Owner ?? FindOwner(into);
        using (var folders = new ParentFolders(paths.Directory, NotADirectory) { Owner = owner })
            folders.Open(into);
        using var reader = new ArchiveReader(paths, into, new ExtractOptions
        {
            KeepKinds = true, RefusesDevices = true, AppliesRoot = isFirst, Owner = upload.KeepsOwners ? null : owner,
        });
        reader.Read(new TarScanner(archive), stop);
        FileOps.SyncFileSystem(FileOps.PathOf(root));
    }

    /// <summary>The owner of the directory, or of the nearest one above it that exists.</summary>
    private (uint Uid, uint Gid) FindOwner(string directory)
    {
        FileStatus? status;
        while ((status = paths.Status(directory)) is null && directory.Length > 0)
            directory = directory[..Math.Max(directory.LastIndexOf('/'), 0)];
        return status is { } found ? (found.Uid, found.Gid) : throw Missing("/", "");
    }

    private (PathStat Stat, string Resolved) Find(string path) => PathStats.Find(paths, path, detail => Missing(path, detail));

    private VolumeException Missing(string path, string detail) => new(VolumeFault.NotFound, $"volume {volume} has no {path}{detail}");

    private VolumeException NotADirectory(string path) => new(VolumeFault.Invalid, $"/{path} is not a directory in volume {volume}");
}
