using Orchestrator.Files.Archives;

namespace Orchestrator.Cli.Local;

/// <summary>The type of a file on the client's machine.</summary>
internal enum LocalFileKind
{
    Regular,
    Directory,
    Symlink,
    Socket,

    /// <summary>A named pipe or a device.</summary>
    Special,
}

/// <summary>The status of a file on the client's machine.</summary>
internal sealed record LocalFile(LocalFileKind Kind, long Size)
{
    /// <summary>Null if the system does not tell it, or only through <see cref="ILocalFiles.ListVersions"/>.</summary>
    internal FileVersion? Version { get; init; }

    /// <summary>Stands in for a missing <see cref="Version"/> of a regular file. Its time is the mtime, which a program can set.</summary>
    internal FileVersion? WeakVersion { get; init; }

    /// <summary>Null if it takes <see cref="ILocalFiles.FindOwner"/>.</summary>
    internal uint? Uid { get; init; }
}

/// <summary>Values that change with every change of a file, and that no program can set back.</summary>
/// <param name="ChangedSeconds">The ctime.</param>
internal sealed record FileVersion(long ChangedSeconds, long[] Values);

/// <summary>
/// The files of the client's machine. <see cref="PortableFiles"/> works on every system. The servers' program uses Linux's calls, which
/// also keep hard links, extended attributes, and names that are not UTF-8. No method follows a link at the end of a path.
/// </summary>
internal interface ILocalFiles
{
    /// <summary>Null if nothing is at the path.</summary>
    LocalFile? Find(string path);

    /// <summary>
    /// The status of regular files, each with the <see cref="LocalFile.Version"/> that <see cref="Find"/> lacks. It may leave out any of
    /// them. Null: the system has no better version than that of <see cref="Find"/>.
    /// </summary>
    IEnumerable<(string Path, LocalFile Status)>? ListVersions(IReadOnlyList<string> paths);

    IEnumerable<string> ListNames(string directory);

    /// <summary>The archive's entry for a regular file, a directory or a link.</summary>
    /// <param name="name">The file's name in the archive.</param>
    TarEntry Describe(string path, string name);

    /// <summary>
    /// The numbers of the user and the group. Root's on other systems than Linux, where they mean nothing to a container.
    /// </summary>
    (uint Uid, uint Gid) FindOwner(string path);

    /// <summary><see cref="FindOwner"/> for each path, in their order.</summary>
    IEnumerable<(uint Uid, uint Gid)> FindOwners(IReadOnlyList<string> paths) => paths.Select(FindOwner);

    Stream OpenRead(string path);

    /// <summary>Writes a file, or a directory with its content, as a tar archive with the files' owners.</summary>
    /// <param name="name">The top entry's name in the archive.</param>
    void Pack(Stream to, string path, string name, CancellationToken stop);

    /// <summary>Unpacks an archive for the present user. No entry gets out of the directory.</summary>
    /// <param name="topName">Replaces the first component of each entry's name; null keeps the names.</param>
    void Unpack(TarScanner archive, string directory, string? topName, CancellationToken stop);

    /// <summary>Makes a rename in the directory survive a power cut, where the system offers that.</summary>
    void SyncDirectory(string path);
}
