using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Archives;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Repair;

/// <summary>Compares the files of an unpacked layer with sound ones, and replaces those that differ.</summary>
internal static class LayerFiles
{
    /// <summary>Whether the file has the entry's kind, owner, mode and content. One that cannot be read has not.</summary>
    internal static bool Matches(string path, TarEntry entry, Stream expected)
    {
        try
        {
            if (Describe(path) is not { } found || (found.Kind, found.Uid, found.Gid) != (entry.Kind, entry.Uid, entry.Gid))
                return false;
            if (entry.Kind == TarKind.Symlink)
                return found.LinkName == entry.LinkName;
            if ((found.Mode, found.Size) != (entry.Mode, entry.Size))
                return false;
            return entry.Size == 0 || HasContent(path, expected);
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>
    /// Moves each entry of <paramref name="sound"/> that <paramref name="damaged"/> does not match into its place, in ordinal order.
    /// Running containers have mounted the damaged tree, so its directories and sound files stay, and one rename replaces a file.
    /// </summary>
    internal static void Restore(string sound, string damaged)
    {
        using var from = FileOps.OpenDirectory(sound);
        using var to = FileOps.OpenDirectory(damaged);
        RestoreEntries(from, to, damaged);
    }

    /// <param name="shown">The directory's path, for an error.</param>
    private static void RestoreEntries(SafeFileHandle from, SafeFileHandle to, string shown)
    {
        FileTree.EnsureStackSpace(shown);
        foreach (var name in FileTree.Names(from).Order(StringComparer.Ordinal))
        {
            var (source, target) = ($"{FileOps.PathOf(from)}/{name}", $"{FileOps.PathOf(to)}/{name}");
            var entry = Describe(source)!;
            var isDirectory = FileOps.Status(to, name) is { Kind: FileKind.Directory };
            if (entry.Kind == TarKind.Directory && isDirectory)
            {
                RestoreDirectory(from, to, entry with { Name = name }, $"{shown}/{name}");
                continue;
            }

            using var content = entry.Size > 0 ? FileOps.OpenForReading(source) : Stream.Null;
            if (Matches(target, entry, content))
                continue;
            if (isDirectory || entry.Kind == TarKind.Directory)
                FileTree.Delete(to, name);
            FileOps.Rename(source, target);
        }
    }

    private static void RestoreDirectory(SafeFileHandle fromParent, SafeFileHandle toParent, TarEntry entry, string shown)
    {
        using var from = FileOps.OpenDirectory(fromParent, entry.Name);
        using var to = FileOps.OpenDirectory(toParent, entry.Name);
        RestoreEntries(from, to, shown);
        FileOps.ChangeOwner(to, ".", entry.Uid, entry.Gid);
        FileOps.ChangeMode(to, ".", entry.Mode);
        FileOps.ChangeTime(to, ".", entry.ModifiedSeconds, entry.ModifiedNanoseconds);
    }

    private static TarEntry? Describe(string path) => FileOps.Status(path) is { } status ? HostEntries.Describe(path, "", status) : null;

    private static bool HasContent(string path, Stream expected)
    {
        using var file = FileOps.OpenForReading(path);
        using var buffer = MemoryPool<byte>.Shared.Rent(2 * CopyBuffer.Size);
        var wanted = buffer.Memory.Span[..CopyBuffer.Size];
        var found = buffer.Memory.Span[CopyBuffer.Size..];
        for (int count; (count = expected.Read(wanted)) > 0;)
        {
            file.ReadExactly(found[..count]);
            if (!wanted[..count].SequenceEqual(found[..count]))
                return false;
        }

        return true;
    }
}
