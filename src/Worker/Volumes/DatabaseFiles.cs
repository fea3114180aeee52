using Orchestrator.Files;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes;

/// <summary>Finds a database's directory in a volume.</summary>
internal static class DatabaseFiles
{
    /// <summary>PostgreSQL's image keeps its data in <c>18/docker</c>.</summary>
    private const int MaxDepth = 2, MaxEntries = 200;

    /// <summary>Whether a database's directory is at or near the top of the folder. No ending counts, because uploads have any.</summary>
    internal static bool AreIn(string folder) => Search(folder, isFile: _ => false) is not null;

    /// <summary>The relative path of a database's marker file or of a SQLite file; null if the top levels have neither.</summary>
    internal static string? Find(string folder) => Search(folder, IsSqlite) is { } found ? Path.GetRelativePath(folder, found) : null;

    /// <summary>A name that is not UTF-8, or a file that has just gone, is passed over.</summary>
    private static bool IsSqlite(FileInfo file)
    {
        if (!DatabaseNames.Matches(file.Name))
            return false;
        using var parent = FileOps.OpenDirectory(file.DirectoryName!);
        using var pinned = Inodes.Pin(parent, file.Name);
        if (pinned is null || FileOps.Status(pinned).Kind != FileKind.Regular)
            return false;
        using var opened = Inodes.OpenPinned(pinned, FileAccess.Read);
        Span<byte> head = stackalloc byte[16];
        return head[..RandomAccess.Read(opened, head, 0)].SequenceEqual("SQLite format 3\0"u8);
    }

    private static string? Search(string folder, Func<FileInfo, bool> isFile)
    {
        var options = new EnumerationOptions { AttributesToSkip = FileAttributes.None };
        var (pending, left) = (new Queue<(DirectoryInfo Folder, int Depth)>([(new(folder), 0)]), MaxEntries);
        while (pending.TryDequeue(out var next))
        {
            if (DatabaseNames.Markers.Select(name => Path.Combine(next.Folder.FullName, name)).FirstOrDefault(File.Exists) is { } marker)
                return marker;
            if (next.Depth == MaxDepth || left == 0)
                continue;
            try
            {
                foreach (var entry in next.Folder.EnumerateFileSystemInfos("*", options).Take(left))
                {
                    left--;
                    if (entry is DirectoryInfo { LinkTarget: null } inner)
                        pending.Enqueue((inner, next.Depth + 1));
                    else if (entry is FileInfo file && isFile(file))
                        return file.FullName;
                }
            }
            catch (DirectoryNotFoundException)
            {
                // The application has just removed it, or its name is not UTF-8.
            }
        }

        return null;
    }
}
