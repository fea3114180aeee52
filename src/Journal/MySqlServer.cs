using Akka.Persistence.Sql.Config;
using LinqToDB;
using LinqToDB.DataProvider.MySql;
using MySqlConnector;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Journal;

/// <summary>
/// A MySQL or MariaDB server that stores journals. In addition to the package's own statements, orch checks that it keeps what it
/// acknowledged, and that only one daemon uses a journal.
/// </summary>
internal sealed class MySqlServer(MySqlUri uri, TimeProvider time) : IAsyncDisposable
{
    internal const string Table = "orch_journal";
    private const string FormatTable = "orch_journal_format";
    private const int Format = 1;

    /// <summary>
    /// The package's columns. A unique key on the number keeps two writes from taking the same one. (Akka.Persistence.Sql, table-mapping)
    /// </summary>
    private static readonly string Schema = $"""
        CREATE TABLE IF NOT EXISTS {Table} (
            ordering BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY, deleted BOOLEAN NOT NULL,
            persistence_id VARCHAR(255) CHARACTER SET ascii COLLATE ascii_bin NOT NULL, sequence_number BIGINT NOT NULL,
            created BIGINT NOT NULL, tags VARCHAR(100) NULL, message LONGBLOB NOT NULL, identifier INT NULL, manifest VARCHAR(500) NULL,
            UNIQUE KEY {Table}_number (persistence_id, sequence_number)) ENGINE=InnoDB;
        CREATE TABLE IF NOT EXISTS {FormatTable} (version INT NOT NULL PRIMARY KEY) ENGINE=InnoDB;
        INSERT IGNORE INTO {FormatTable} SELECT {Format} FROM DUAL WHERE NOT EXISTS (SELECT * FROM {FormatTable})
        """;

    private (string Connection, EventLog Log)? events;

    /// <summary>The package's event log on this server. It is created again when the password file has changed.</summary>
    internal async Task<EventLog> EventsAsync()
    {
        var connection = ConnectionString();
        if (events is { } made && made.Connection != connection)
            await DisposeAsync();
        // The oldest dialect, because all servers understand what the package uses of it.
        events ??= (connection, new(new DataOptionsSetup(
            new DataOptions().UseConnectionString(
                MySqlTools.GetDataProvider(MySqlVersion.MySql57, MySqlProvider.MySqlConnector).Name, connection)),
            time));
        return events.Value.Log;
    }

    /// <summary>Opens a session that locks a journal against other daemons for as long as it lasts.</summary>
    internal async Task<MySqlConnection> ClaimAsync(string persistenceId)
    {
        var session = new MySqlConnection(ConnectionString() + ";Pooling=false");
        try
        {
            await OpenAsync(session);
            await ExecuteAsync(session, "SET SESSION wait_timeout = 31536000"); // it is idle for as long as nothing changes in the swarm
            await RequireDurabilityAsync(session);
            await using var take = new MySqlCommand(
                "SELECT GET_LOCK(CONCAT('orch ', LEFT(SHA2(CONCAT(DATABASE(), '/', @id), 256), 40)), 0)", session);
            take.Parameters.AddWithValue("@id", persistenceId);
            if (Convert.ToInt64(await take.ExecuteScalarAsync() ?? 0, System.Globalization.CultureInfo.InvariantCulture) != 1)
                throw new RpcException(RpcStatus.AlreadyExists, $"the journal {uri} of node {persistenceId} is in use by another daemon");
            await PrepareTablesAsync(session);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    internal async Task EraseAsync(string persistenceId)
    {
        await using var session = await ClaimAsync(persistenceId);
        await using var delete = new MySqlCommand($"DELETE FROM {Table} WHERE persistence_id = @id", session);
        delete.Parameters.AddWithValue("@id", persistenceId);
        await delete.ExecuteNonQueryAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (events is { } made)
            await made.Log.DisposeAsync();
        events = null;
    }

    /// <summary>Opens the session, and creates the database if it is missing and the user has the right to.</summary>
    private async Task OpenAsync(MySqlConnection session)
    {
        try
        {
            await session.OpenAsync();
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.UnknownDatabase)
        {
            await using (var setup = new MySqlConnection(
                new MySqlConnectionStringBuilder(ConnectionString()) { Database = "", Pooling = false }.ConnectionString))
            {
                await setup.OpenAsync();
                await ExecuteAsync(setup, $"CREATE DATABASE IF NOT EXISTS `{uri.Database.Replace("`", "``", StringComparison.Ordinal)}`");
            }

            await session.OpenAsync();
        }
    }

    private string ConnectionString()
    {
        var builder = new MySqlConnectionStringBuilder
        {
            Server = uri.Socket ?? uri.Host,
            Port = (uint)uri.Port,
            ConnectionProtocol = uri.Socket is null ? MySqlConnectionProtocol.Sockets : MySqlConnectionProtocol.UnixSocket,
            UserID = uri.User,
            Password = uri.PasswordFile is { } file ? File.ReadLines(file).FirstOrDefault() ?? "" : uri.Password,
            Database = uri.Database,
            ApplicationName = "orch",
            ConnectionTimeout = (uint)uri.ConnectTimeout.TotalSeconds,
            DefaultCommandTimeout = 30,
            Keepalive = 10,
            CharacterSet = "utf8mb4",
            SslMode = uri.Tls switch
            {
                MySqlTls.Disabled => MySqlSslMode.Disabled,
                MySqlTls.Required => MySqlSslMode.Required,
                MySqlTls.VerifyCa => MySqlSslMode.VerifyCA,
                MySqlTls.VerifyIdentity => MySqlSslMode.VerifyFull,
                null when uri.Authority is not null => MySqlSslMode.VerifyFull,
                _ => MySqlSslMode.Preferred,
            },
        };
        if (uri.Authority is { } authority)
            builder.SslCa = authority;
        if (uri.Certificate is { } certificate)
            (builder.SslCert, builder.SslKey) = (certificate, uri.Key!);
        return builder.ConnectionString;
    }

    /// <summary>
    /// Checks that a write is acknowledged only when InnoDB's log is on the disk, and the binary log, too, if there is one: recovery undoes
    /// what that lacks.
    /// </summary>
    private static async Task RequireDurabilityAsync(MySqlConnection session)
    {
        await using var read = new MySqlCommand(
            "SELECT @@GLOBAL.innodb_flush_log_at_trx_commit, @@GLOBAL.log_bin, @@GLOBAL.sync_binlog", session);
        await using var row = await read.ExecuteReaderAsync();
        await row.ReadAsync();
        if (row.GetInt64(0) is 0 or 2)
            throw new JournalException($"its server runs with innodb_flush_log_at_trx_commit={row.GetInt64(0)} and can lose what it has acknowledged: set it to 1");
        if (row.GetInt64(1) == 1 && row.GetInt64(2) != 1)
            throw new JournalException(
                $"its server has a binary log with sync_binlog={row.GetInt64(2)} and can lose what it has acknowledged: set it to 1");
    }

    private static async Task PrepareTablesAsync(MySqlConnection session)
    {
        await using (var exists = new MySqlCommand($"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name IN ('{Table}', '{FormatTable}') AND engine = 'InnoDB'", session))
        {
            if (await exists.ExecuteScalarAsync() is not 2L)
                await ExecuteAsync(session, Schema);
        }

        await using var read = new MySqlCommand($"SELECT MAX(version) FROM {FormatTable}", session);
        if (await read.ExecuteScalarAsync() is DBNull)
            await ExecuteAsync(session, Schema); // the first opening was interrupted: the server commits each CREATE by itself
        if (await read.ExecuteScalarAsync() is not Format and var version)
            throw new JournalException(
                $"it has format {version}, but this version of orch reads {Format}; start the version that wrote it");
    }

    private static async Task ExecuteAsync(MySqlConnection session, string sql)
    {
        await using var command = new MySqlCommand(sql, session);
        await command.ExecuteNonQueryAsync();
    }
}
