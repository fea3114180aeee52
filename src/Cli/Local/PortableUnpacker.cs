using System.Buffers;
using System.Formats.Tar;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Hosting;
using TarEntry = Orchestrator.Files.Archives.TarEntry;

namespace Orchestrator.Cli.Local;

/// <summary>
/// Unpacks a container's files below a directory of the client's machine. The container chooses names and links, so nothing is written
/// through a link, and a name that this system would read differently is refused.
/// </summary>
/// <param name="topName">Replaces the first component of each entry's name; null keeps the names.</param>
internal sealed class PortableUnpacker(ILocalFiles files, string root, string? topName)
{
    private static readonly SearchValues<char> ForbiddenOnWindows = SearchValues.Create(@"\:*?""<>|");

    private readonly Stack<(string Path, TarEntry Entry)> directories = [];

    /// <summary>The names that were unpacked, found in any spelling.</summary>
    private readonly HashSet<string> written = new(StringComparer.OrdinalIgnoreCase);

    internal void Read(TarScanner archive, CancellationToken stop)
    {
        while (archive.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            if (EntryPath.Rename(EntryPath.Clean(entry.Name), topName) is { Length: > 0 } name)
                Put(name, entry, archive.Content);
        }

        // Last, because a directory may be read-only, and because creating its entries changed its time.
        foreach (var (path, entry) in directories)
            ApplyMetadata(new DirectoryInfo(path), entry);
    }

    /// <summary>Whether Windows stores a file under exactly this name, and not as a device, a stream or another path.</summary>
    internal static bool IsWindowsName(string name) =>
        !name.AsSpan().ContainsAny(ForbiddenOnWindows) && !name.AsSpan().ContainsAnyInRange('\0', '\x1f') && name[^1] is not ('.' or ' ')
        && name.Split('.')[0].TrimEnd(' ').ToUpperInvariant() is not ("CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$"
            or ['C', 'O', 'M', >= '1' and <= '9'] or ['L', 'P', 'T', >= '1' and <= '9']);

    private void Put(string name, TarEntry entry, Stream content)
    {
        var path = Locate(name);
        Clear(path, name, entry);
        switch (entry.Kind)
        {
            case TarKind.Directory:
                Directory.CreateDirectory(path);
                directories.Push((path, entry));
                return;
            case TarKind.Symlink:
                File.CreateSymbolicLink(path, entry.LinkName.Replace('/', Path.DirectorySeparatorChar));
                return;
            case TarKind.HardLink: // .NET makes no hard links
                File.Copy(FindLinked(entry), path);
                return;
            case TarKind.Regular:
                using (var file = PrivateFiles.Create(path, FileMode.CreateNew))
                    content.CopyTo(file);
                ApplyMetadata(new FileInfo(path), entry);
                return;
            default:
                MakeSpecial(path, entry);
                return;
        }
    }

    /// <summary>The path of an entry. Creates the directories above it.</summary>
    private string Locate(string name)
    {
        var (path, parts) = (root, name.Split('/'));
        for (var i = 0; i < parts.Length; i++)
        {
            if (OperatingSystem.IsWindows() && !IsWindowsName(parts[i]))
                throw new IOException(
                    $"Windows allows no file with the name \"{name}\": copy an archive instead, with - as the destination");
            path = Path.Combine(path, parts[i]);
            if (i == parts.Length - 1)
                break;
            if (files.Find(path) is not { } above)
                Directory.CreateDirectory(path);
            else if (above.Kind != LocalFileKind.Directory)
                throw new IOException($"{path} is not a directory, so \"{name}\" cannot be unpacked below it");
        }

        return path;
    }

    private void Clear(string path, string name, TarEntry entry)
    {
        var old = files.Find(path);
        if (old is not null && written.TryGetValue(name, out var other) && other != name
            && !files.ListNames(Path.GetDirectoryName(path)!).Contains(Path.GetFileName(path), StringComparer.Ordinal))
            throw new IOException($"\"{other}\" and \"{name}\" are one file here: copy an archive instead, with - as the destination");
        written.Add(name);
        if (old is null)
            return;
        var isDirectory = old.Kind == LocalFileKind.Directory;
        if (isDirectory != (entry.Kind == TarKind.Directory))
        {
            throw new IOException(isDirectory
                ? $"cannot overwrite directory \"{path}\" with non-directory \"{entry.Name}\""
                : $"cannot overwrite non-directory \"{path}\" with directory \"{entry.Name}\"");
        }

        if (!isDirectory)
            File.Delete(path);
    }

    private string FindLinked(TarEntry link) =>
        EntryPath.Rename(EntryPath.Clean(link.LinkName), topName) is { Length: > 0 } name && Locate(name) is var path
        && files.Find(path) is { Kind: LocalFileKind.Regular }
            ? path
            : throw new IOException($"the archive links {link.Name} to {link.LinkName}, which is not a file in the archive");

    private static void MakeSpecial(string path, TarEntry entry)
    {
        if (OperatingSystem.IsWindows())
            throw new IOException($"\"{entry.Name}\" is a pipe or a device, which Windows cannot store: copy an archive instead, with -");
        var special = new PaxTarEntry((TarEntryType)entry.Kind, "file") { Mode = (UnixFileMode)entry.Mode };
        if (entry.Kind != TarKind.Fifo)
            (special.DeviceMajor, special.DeviceMinor) = ((int)entry.DeviceMajor, (int)entry.DeviceMinor);
        special.ExtractToFile(path, overwrite: false);
    }

    private static void ApplyMetadata(FileSystemInfo file, TarEntry entry)
    {
        var seconds = Math.Clamp(entry.ModifiedSeconds, int.MinValue, DateTimeOffset.MaxValue.ToUnixTimeSeconds());
        file.LastWriteTimeUtc =
            DateTimeOffset.FromUnixTimeSeconds(seconds).UtcDateTime.AddTicks(entry.ModifiedNanoseconds / TimeSpan.NanosecondsPerTick);
        if (!OperatingSystem.IsWindows())
            file.UnixFileMode = (UnixFileMode)(entry.Mode & 0xfff);
    }
}
