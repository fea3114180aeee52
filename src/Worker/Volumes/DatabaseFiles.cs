using Orchestrator.Files;

namespace Orchestrator.Worker.Volumes;

/// <summary>Finds a database's directory in a volume.</summary>
internal static class DatabaseFiles
{
    /// <summary>PostgreSQL's image keeps its data in <c>18/docker</c>.</summary>
    private const int MaxDepth = 2, MaxEntries = 200;

    /// <summary>Whether a database's directory is at or near the top of the folder. No ending counts, because uploads have any.</summary>
    internal static bool AreIn(string folder)
    {
        var options = new EnumerationOptions { AttributesToSkip = FileAttributes.None };
        var (pending, left) = (new Queue<(DirectoryInfo Folder, int Depth)>([(new(folder), 0)]), MaxEntries);
        while (pending.TryDequeue(out var next))
        {
            if (DatabaseNames.Markers.Any(name => File.Exists(Path.Combine(next.Folder.FullName, name))))
                return true;
            if (next.Depth == MaxDepth || left == 0)
                continue;
            try
            {
                foreach (var entry in next.Folder.EnumerateFileSystemInfos("*", options).Take(left))
                {
                    left--;
                    if (entry is DirectoryInfo { LinkTarget: null } inner)
                        pending.Enqueue((inner, next.Depth + 1));
                }
            }
            catch (DirectoryNotFoundException)
            {
                // The application has just removed it, or its name is not UTF-8.
            }
        }

        return false;
    }
}
