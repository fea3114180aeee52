using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;

namespace Orchestrator.Server.Local;

/// <summary>The host's files through Linux's own calls, as the engine reads and writes those of containers.</summary>
internal sealed class LinuxFiles : ILocalFiles
{
    public LocalFile? Find(string path) => FileOps.Status(path) is not { } status ? null : new(KindOf(status), status.Size)
    {
        // Owner, mode and attributes cannot change without changing the ctime.
        Version = new(status.ChangedSeconds,
        [
            (long)status.Device, (long)status.Inode, status.Size, status.ModifiedSeconds, status.ModifiedNanoseconds,
            status.ChangedSeconds, status.ChangedNanoseconds,
        ]),
        Uid = status.Uid,
    };

    public IEnumerable<(string Path, LocalFile Status)>? ListVersions(IReadOnlyList<string> paths) => null;

    public IEnumerable<string> ListNames(string directory) => FileTree.Names(directory);

    public TarEntry Describe(string path, string name) =>
        (FileOps.Status(path) is { } status ? HostEntries.Describe(path, name, status) : null)
        ?? throw new IOException($"{path} was removed while it was being archived");

    public (uint Uid, uint Gid) FindOwner(string path) => FileOps.Status(path) is { } status ? (status.Uid, status.Gid) : default;

    public Stream OpenRead(string path) => FileOps.OpenForReading(path);

    public void Pack(Stream to, string path, string name, CancellationToken stop)
    {
        using var parent = FileOps.OpenDirectory(Path.GetDirectoryName(path) ?? "/");
        new ArchiveWriter(to, new OwnerMapper(null), stop).Write(parent, path == "/" ? "." : Path.GetFileName(path), name);
    }

    public void Unpack(TarScanner archive, string directory, string? topName, CancellationToken stop)
    {
        using var root = FileOps.OpenDirectory(directory);
        using var reader =
            new ArchiveReader(new RootedPaths(root), "", new() { KeepKinds = true, OwnerIsCaller = true, TopName = topName });
        reader.Read(archive, stop);
    }

    public void SyncDirectory(string path) => FileOps.SyncDirectory(path);

    private static LocalFileKind KindOf(FileStatus status) => status.Kind switch
    {
        FileKind.Regular => LocalFileKind.Regular,
        FileKind.Directory => LocalFileKind.Directory,
        FileKind.Symlink => LocalFileKind.Symlink,
        FileKind.Socket => LocalFileKind.Socket,
        _ => LocalFileKind.Special,
    };
}
