using System.Text;
using Orchestrator.Files;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>
/// Stores the <see cref="HashCache"/> of one path in the user's cache directory. A file that is damaged, foreign or cannot be written only
/// costs time, so no failure is reported.
/// </summary>
/// <param name="top">The path. The paths of its files begin with it.</param>
internal sealed class HashCacheFile(string folder, string top)
{
    /// <summary>For all files in the folder. Those that were written first go first.</summary>
    private const long MaxBytes = 64 << 20, BlockBytes = 4 << 10;

    private const int Format = 2, ChecksumLength = 32;

    private readonly string path = Path.Join(folder, Encoding.ASCII.GetString(Checksum(top, [])));

    /// <summary>Another user could plant hashes in a folder that is open to others, and so hide an edit.</summary>
    private bool IsPrivate => OperatingSystem.IsWindows() || ((int)File.GetUnixFileMode(folder) & 0b000_111_111) == 0;

    /// <summary>Null if the user has no cache directory.</summary>
    internal static HashCacheFile? For(IReadOnlyDictionary<string, string> environment, string top)
    {
        var inHome = OperatingSystem.IsMacOS() ? "Library/Caches" : ".cache";
        var ofSystem = OperatingSystem.IsWindows() ? Below("LOCALAPPDATA", "") : Below("HOME", inHome);
        return (Below("XDG_CACHE_HOME", "") ?? ofSystem) is { } caches ? new(Path.Join(caches, "orch", "hashes"), top) : null;

        string? Below(string variable, string inside) =>
            environment.GetValueOrDefault(variable) is { } value && Path.IsPathFullyQualified(value) ? Path.Join(value, inside) : null;
    }

    /// <summary>By the files' paths.</summary>
    internal Dictionary<string, CachedFile> Read()
    {
        try
        {
            var isUsable = new FileInfo(path) is { Exists: true, Length: <= MaxBytes } && IsPrivate;
            return isUsable ? Parse(File.ReadAllBytes(path)) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    internal void Write(List<(string Path, CachedFile Cached)> entries)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8); // the default encoding refuses a name that is not Unicode
        writer.Write(entries.Count);
        foreach (var (file, entry) in entries)
        {
            writer.Write(file[top.Length..]);
            writer.Write(entry.Key);
            writer.Write(entry.Content);
            writer.Write(entry.Size);
            writer.Write(entry.Mode);
        }

        writer.Write(Checksum(top, bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
        try
        {
            PrivateFiles.CreateDirectory(folder);
            if (!IsPrivate)
                return;
            AtomicFile.ReplaceUnsynced(path, bytes.GetBuffer().AsSpan(0, (int)bytes.Length), $".{Environment.ProcessId}");
            Trim();
        }
        catch (Exception unwritable) when (unwritable is IOException or UnauthorizedAccessException)
        {
            // The next deploy reads the files again.
        }
    }

    /// <summary>It includes whose hashes these are.</summary>
    private static byte[] Checksum(string top, ReadOnlySpan<byte> content)
    {
        var hash = new ContentHash();
        hash.Append(Encoding.UTF8.GetBytes($"{Format}\n{Environment.MachineName}\n{top}"));
        hash.Append(content);
        return Encoding.ASCII.GetBytes(hash.Finish());
    }

    private Dictionary<string, CachedFile> Parse(byte[] bytes)
    {
        var end = bytes.Length - ChecksumLength;
        if (end < 0 || !bytes.AsSpan(end).SequenceEqual(Checksum(top, bytes.AsSpan(0, end))))
            return [];
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var entries = new Dictionary<string, CachedFile>(reader.ReadInt32(), StringComparer.Ordinal);
        while (reader.BaseStream.Position < end)
            entries[top + reader.ReadString()] = new(reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadUInt32());
        return entries;
    }

    private void Trim()
    {
        var total = 0L;
        foreach (var file in new DirectoryInfo(folder).GetFiles().OrderByDescending(file => file.LastWriteTimeUtc.Ticks))
        {
            total += file.Length + BlockBytes;
            if (total > MaxBytes)
                file.Delete();
        }
    }
}
