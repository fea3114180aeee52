using System.Text;
using Orchestrator.Files;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>
/// Stores the <see cref="HashCache"/> of one path in the user's cache directory. A file that is damaged, foreign or cannot be written only
/// costs time, so no failure is reported.
/// </summary>
/// <param name="subject">Says whose hashes these are. The checksum at the file's end includes it.</param>
internal sealed class HashCacheFile(string folder, string subject)
{
    /// <summary>For all files in the folder. Those that were written first go first.</summary>
    private const long MaxBytes = 64 << 20, BlockBytes = 4 << 10;

    private const int Format = 1, ChecksumLength = 32;

    private readonly string path = Path.Join(folder, Encoding.ASCII.GetString(Checksum(subject, [])));

    /// <summary>Another user could plant hashes in a folder that is open to others, and so hide an edit.</summary>
    private bool IsPrivate => OperatingSystem.IsWindows() || ((int)File.GetUnixFileMode(folder) & 0b000_111_111) == 0;

    /// <summary>Null if the user has no cache directory.</summary>
    internal static HashCacheFile? For(IReadOnlyDictionary<string, string> environment, string top)
    {
        var inHome = OperatingSystem.IsMacOS() ? "Library/Caches" : ".cache";
        var ofSystem = OperatingSystem.IsWindows() ? Below("LOCALAPPDATA", "") : Below("HOME", inHome);
        return (Below("XDG_CACHE_HOME", "") ?? ofSystem) is { } caches
            ? new(Path.Join(caches, "orch", "hashes"), $"{Format}\n{Environment.MachineName}\n{top}")
            : null;

        string? Below(string variable, string inside) =>
            environment.GetValueOrDefault(variable) is { } value && Path.IsPathFullyQualified(value) ? Path.Join(value, inside) : null;
    }

    /// <summary>The entries have no names.</summary>
    internal Dictionary<string, FileEntry> Read()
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

    internal void Write(Dictionary<string, FileEntry> entries)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var (key, entry) in entries)
        {
            writer.Write(key);
            writer.Write(entry.Content!);
            writer.Write(entry.Size);
            writer.Write(entry.Mode);
        }

        writer.Write(Checksum(subject, bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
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

    private static byte[] Checksum(string subject, ReadOnlySpan<byte> content)
    {
        var hash = new ContentHash();
        hash.Append(Encoding.UTF8.GetBytes(subject));
        hash.Append(content);
        return Encoding.ASCII.GetBytes(hash.Finish());
    }

    private Dictionary<string, FileEntry> Parse(byte[] bytes)
    {
        var (entries, end) = (new Dictionary<string, FileEntry>(StringComparer.Ordinal), bytes.Length - ChecksumLength);
        if (end < 0 || !bytes.AsSpan(end).SequenceEqual(Checksum(subject, bytes.AsSpan(0, end))))
            return entries;
        using var reader = new BinaryReader(new MemoryStream(bytes));
        while (reader.BaseStream.Position < end)
        {
            entries[reader.ReadString()] =
                new("", FileEntryKind.File) { Content = reader.ReadString(), Size = reader.ReadInt64(), Mode = reader.ReadUInt32() };
        }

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
