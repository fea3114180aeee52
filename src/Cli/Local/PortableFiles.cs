using System.Formats.Tar;
using Orchestrator.Files.Archives;
using TarEntry = Orchestrator.Files.Archives.TarEntry;

namespace Orchestrator.Cli.Local;

/// <summary>The files of the client's machine, as .NET shows them on every system.</summary>
internal sealed class PortableFiles : ILocalFiles
{
    /// <summary>The start of stat takes about as long as <see cref="FindOwner"/> for this many files.</summary>
    private const int MinStatPaths = 50;

    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = FileAttributes.None, IgnoreInaccessible = false };

    internal static PortableFiles Instance { get; } = new();

    public LocalFile? Find(string path) => Find(new FileInfo(path), path);

    public IEnumerable<(string Path, LocalFile Status)>? ListVersions(IReadOnlyList<string> paths) =>
        OperatingSystem.IsWindows() ? null : StatProgram.List(paths);

    public IEnumerable<string> ListNames(string directory) =>
        Directory.EnumerateFileSystemEntries(directory, "*", Everything).Select(path => Path.GetFileName(path));

    public TarEntry Describe(string path, string name)
    {
        var info = new FileInfo(path);
        var modified = new DateTimeOffset(info.LastWriteTimeUtc);
        var entry = new TarEntry
        {
            Name = name,
            Kind = TarKind.Regular,
            ModifiedSeconds = modified.ToUnixTimeSeconds(),
            ModifiedNanoseconds = (uint)(modified.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick),
        };
        return Find(info, path)?.Kind switch
        {
            LocalFileKind.Symlink => entry with { Kind = TarKind.Symlink, Mode = FileModes.Everybody, LinkName = ReadLink(info) },
            LocalFileKind.Directory => entry with
            {
                Name = name + "/",
                Kind = TarKind.Directory,
                Mode = OperatingSystem.IsWindows() ? FileModes.Executable : (uint)info.UnixFileMode,
            },
            _ => entry with { Size = info.Length, Mode = OperatingSystem.IsWindows() ? GuessMode(path) : (uint)info.UnixFileMode },
        };
    }

    /// <remarks>
    /// Only the framework's writer of archives reads owners. It gets space for the headers, and for little of the content.
    /// </remarks>
    public (uint Uid, uint Gid) FindOwner(string path)
    {
        const int headerBytes = 8 << 10;
        if (!OperatingSystem.IsLinux())
            return default;
        using var archive = new MemoryStream(new byte[headerBytes]);
        try
        {
            using var tar = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
            tar.WriteEntry(path, "file");
        }
        catch (NotSupportedException)
        {
            // The stream is full, and has the headers.
        }

        archive.Position = 0;
        return new TarScanner(archive).Next() is { } entry ? (entry.Uid, entry.Gid) : default;
    }

    public IEnumerable<(uint Uid, uint Gid)> FindOwners(IReadOnlyList<string> paths) =>
        OperatingSystem.IsLinux() && paths.Count >= MinStatPaths ? StatProgram.ListOwners(paths, FindOwner) : paths.Select(FindOwner);

    public Stream OpenRead(string path) => new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0);

    public void Pack(Stream to, string path, string name, CancellationToken stop)
    {
        using var tar = new TarWriter(to, TarEntryFormat.Pax, leaveOpen: true);
        Add(tar, path, name, stop);
    }

    public void Unpack(TarScanner archive, string directory, string? topName, CancellationToken stop) =>
        new PortableUnpacker(this, directory, topName).Read(archive, stop);

    public void SyncDirectory(string path)
    {
        // .NET opens no directory.
    }

    private static LocalFile? Find(FileInfo info, string path)
    {
        if ((int)info.Attributes == -1)
        {
            // .NET replaces the bytes that are not UTF-8, and then misses the file.
            return path.Contains('\ufffd', StringComparison.Ordinal)
                ? throw new IOException($"{path}: this client cannot read a file whose name is not UTF-8; rename the file")
                : null;
        }

        // On Windows, the files of OneDrive are reparse points too, but they have no target.
        if (info.Attributes.HasFlag(FileAttributes.ReparsePoint) && info.LinkTarget is not null)
            return new(LocalFileKind.Symlink, 0);
        if (info.Attributes.HasFlag(FileAttributes.Directory))
            return new(LocalFileKind.Directory, 0);
        return new(info.Length > 0 || OperatingSystem.IsWindows() ? LocalFileKind.Regular : KindOfEmpty(path), info.Length)
        {
            WeakVersion = FindVersion(info),
        };
    }

    /// <summary>
    /// .NET shows neither the ctime nor the inode. A time without a fraction of a second gives no version, because archives and
    /// reproducible builds set such times on files whose content changes.
    /// </summary>
    private static FileVersion? FindVersion(FileInfo info)
    {
        var modified = new DateTimeOffset(info.LastWriteTimeUtc);
        var mode = OperatingSystem.IsWindows() ? 0 : (long)info.UnixFileMode;
        return modified.Ticks % TimeSpan.TicksPerSecond == 0
            ? null
            : new(modified.ToUnixTimeSeconds(), [info.Length, modified.Ticks, info.CreationTimeUtc.Ticks, mode]);
    }

    /// <summary>The target of a link as Linux needs it. Windows writes backslashes, and gives junctions absolute targets.</summary>
    private static string ReadLink(FileInfo link)
    {
        var target = link.LinkTarget!;
        return !OperatingSystem.IsWindows() ? target
            : (Path.IsPathFullyQualified(target) ? Path.GetRelativePath(link.DirectoryName!, target) : target).Replace('\\', '/');
    }

    /// <summary>Windows has no modes, so a script or a Linux program is executable, and no other file is.</summary>
    private uint GuessMode(string path)
    {
        Span<byte> head = stackalloc byte[4];
        using var file = OpenRead(path);
        head = head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
        return head.StartsWith("#!"u8) || head.StartsWith("\u007fELF"u8) ? FileModes.Executable : FileModes.Plain;
    }

    /// <summary>
    /// Pipes, sockets and devices look like empty files, and opening a pipe blocks. Only the writer of archives tells them apart.
    /// </summary>
    private static LocalFileKind KindOfEmpty(string path)
    {
        using var archive = new MemoryStream();
        try
        {
            using var tar = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
            tar.WriteEntry(path, "file");
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            // The writer opens only regular files, which can fail with an errno. It refuses a socket with none.
            return e is IOException { HResult: < 0 } and not FileNotFoundException ? LocalFileKind.Socket : LocalFileKind.Regular;
        }

        archive.Position = 0;
        using var reader = new TarReader(archive);
        return reader.GetNextEntry()?.EntryType == TarEntryType.RegularFile ? LocalFileKind.Regular : LocalFileKind.Special;
    }

    /// <summary>The framework's writer is the only part of .NET that reads owners and devices.</summary>
    private void Add(TarWriter tar, string path, string name, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (Find(path) is not { Kind: not LocalFileKind.Socket and var kind })
            return;
        if (OperatingSystem.IsWindows())
            AddWithoutOwner(tar, path, Describe(path, name));
        else
            tar.WriteEntry(path, kind == LocalFileKind.Directory ? name + "/" : name);
        if (kind != LocalFileKind.Directory)
            return;
        foreach (var child in ListNames(path).Order(StringComparer.Ordinal))
            Add(tar, Path.Combine(path, child), $"{name}/{child}", stop);
    }

    private void AddWithoutOwner(TarWriter tar, string path, TarEntry described)
    {
        using var content = described.Kind == TarKind.Regular ? OpenRead(path) : null;
        var entry = new PaxTarEntry((TarEntryType)described.Kind, described.Name)
        {
            Mode = (UnixFileMode)described.Mode, ModificationTime = DateTimeOffset.FromUnixTimeSeconds(described.ModifiedSeconds),
        };
        if (content is not null)
            entry.DataStream = content;
        if (described.Kind == TarKind.Symlink)
            entry.LinkName = described.LinkName;
        tar.WriteEntry(entry);
    }
}

/// <summary>The modes of files in a Git checkout on Linux.</summary>
internal static class FileModes
{
    internal const uint Plain = 0b110_100_100, Executable = 0b111_101_101, Everybody = 0b111_111_111;
}
