using Microsoft.Data.Sqlite;
using Orchestrator.Manager.Raft.Storage.Sqlite;

namespace Orchestrator.Tests.Integration.Raft;

[Trait("Unprivileged", "true")]
public sealed class SqliteLogPinTests : IDisposable
{
    private readonly TemporaryDirectory root = new();

    public void Dispose() => root.Dispose();

    [Fact]
    public void A_checkpointed_log_is_reset_by_the_next_commit_only_without_a_pin()
    {
        SqliteLibrary.Use();
        using var writer = Connect();
        using var other = Connect();
        using var pin = new SqliteLogPin(Connect());
        Run(writer, "PRAGMA journal_mode=WAL; PRAGMA wal_autocheckpoint=0; CREATE TABLE t (n); INSERT INTO t VALUES (1)");
        var first = Beginning();

        pin.Set();
        Run(other, "PRAGMA wal_checkpoint(PASSIVE)");
        Run(writer, "INSERT INTO t VALUES (2)");
        Assert.Equal(first, Beginning());

        pin.Release();
        Run(other, "PRAGMA wal_checkpoint(PASSIVE)");
        Run(writer, "INSERT INTO t VALUES (3)");
        Assert.NotEqual(first, Beginning());
    }

    /// <summary>The log's salts. SQLite changes them when it resets the log. (sqlite.org/fileformat2.html, "The Write-Ahead Log")</summary>
    private string Beginning()
    {
        using var log = new FileStream(root["db-wal"], FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var header = new byte[32];
        log.ReadExactly(header);
        return Convert.ToHexString(header.AsSpan(16, 8));
    }

    private SqliteConnection Connect()
    {
        var connection = new SqliteConnection($"Data Source={root["db"]};Pooling=False");
        connection.Open();
        return connection;
    }

    private static void Run(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
