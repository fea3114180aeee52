namespace Orchestrator.Worker.Volumes;

/// <summary>Recognises a database by the names of its files.</summary>
internal static class DatabaseFiles
{
    /// <summary>PostgreSQL's image keeps its data in <c>18/docker</c>.</summary>
    private const int MaxDepth = 2, MaxEntries = 200;

    /// <summary>Of PostgreSQL, MySQL and MariaDB, MongoDB, and LevelDB and RocksDB.</summary>
    private static readonly string[] Names = ["PG_VERSION", "pg_control", "ibdata1", "aria_log_control", "WiredTiger", "CURRENT"];

    /// <summary>Of SQLite, Bolt and H2, InnoDB, Redis, LMDB, SQL Server, and DuckDB.</summary>
    private static readonly string[] Endings = [".db", ".sqlite", ".sqlite3", ".ibd", ".rdb", ".aof", ".mdb", ".mdf", ".duckdb"];

    /// <summary>orch never deletes a container with such a file to free space.</summary>
    internal static bool Matches(string name) =>
        Names.Contains(name, StringComparer.Ordinal) || Array.Exists(Endings, ending => name.EndsWith(ending, StringComparison.Ordinal));

    /// <summary>Whether a database's directory is at or near the top of the folder. No ending counts, because uploads have any.</summary>
    internal static bool AreIn(string folder)
    {
        var options = new EnumerationOptions { AttributesToSkip = 0 };
        var (pending, left) = (new Queue<(DirectoryInfo Folder, int Depth)>([(new(folder), 0)]), MaxEntries);
        while (pending.TryDequeue(out var next))
        {
            if (Array.Exists(Names, name => File.Exists(Path.Combine(next.Folder.FullName, name))))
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
