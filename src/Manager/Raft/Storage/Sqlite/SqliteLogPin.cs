using Microsoft.Data.Sqlite;

namespace Orchestrator.Manager.Raft.Storage.Sqlite;

/// <summary>
/// Keeps SQLite from resetting the write-ahead log: an open transaction that reads from the log prevents it. When the whole log is in the
/// database already, a transaction reads from there and pins nothing. So the caller sets the pin only after a new commit, and while no
/// other commit runs.
/// </summary>
/// <param name="connection">Used for nothing else.</param>
internal sealed class SqliteLogPin(SqliteConnection connection) : IDisposable
{
    internal void Set() => Run("BEGIN; SELECT count(*) FROM sqlite_schema");

    internal void Release() => Run("COMMIT");

    public void Dispose() => connection.Dispose();

    private void Run(string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
