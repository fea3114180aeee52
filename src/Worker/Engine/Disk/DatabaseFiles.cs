namespace Orchestrator.Worker.Engine.Disk;

/// <summary>Recognises a database among a container's own files, which orch then never deletes to free space.</summary>
internal static class DatabaseFiles
{
    /// <summary>Of PostgreSQL, MySQL and MariaDB, MongoDB, and LevelDB and RocksDB.</summary>
    private static readonly string[] Names = ["PG_VERSION", "pg_control", "ibdata1", "aria_log_control", "WiredTiger", "CURRENT"];

    /// <summary>Of SQLite, Bolt and H2, InnoDB, Redis, LMDB, SQL Server, and DuckDB.</summary>
    private static readonly string[] Endings = [".db", ".sqlite", ".sqlite3", ".ibd", ".rdb", ".aof", ".mdb", ".mdf", ".duckdb"];

    internal static bool Matches(string name) =>
        Names.Contains(name, StringComparer.Ordinal) || Array.Exists(Endings, ending => name.EndsWith(ending, StringComparison.Ordinal));
}
