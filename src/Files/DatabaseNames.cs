namespace Orchestrator.Files;

/// <summary>Recognises a database by the names of its files.</summary>
public static class DatabaseNames
{
    /// <summary>Of PostgreSQL, MySQL and MariaDB, MongoDB, and LevelDB and RocksDB.</summary>
    public static IReadOnlyList<string> Markers { get; } =
        ["PG_VERSION", "pg_control", "ibdata1", "aria_log_control", "WiredTiger", "CURRENT"];

    /// <summary>Of SQLite, Bolt and H2, InnoDB, Redis, LMDB, SQL Server, and DuckDB.</summary>
    private static readonly string[] Endings =
        [".db", ".sqlite", ".sqlite3", ".ibd", ".rdb", ".aof", ".aof.manifest", ".mdb", ".mdf", ".duckdb"];

    /// <summary>The whole directory of such a file belongs to a database.</summary>
    public static bool MarksDirectory(string name) => Markers.Contains(name, StringComparer.Ordinal);

    public static bool Matches(string name) =>
        MarksDirectory(name) || (name != "Thumbs.db" && Array.Exists(Endings, ending => name.EndsWith(ending, StringComparison.Ordinal)));
}
