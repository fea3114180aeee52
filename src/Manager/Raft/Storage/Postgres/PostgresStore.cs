using System.Net.Sockets;
using Npgsql;

namespace Orchestrator.Manager.Raft.Storage.Postgres;

/// <summary>
/// Stores rows on a PostgreSQL server over one connection. A transaction is one batch in one round trip, and durable when the server has
/// replied.
/// </summary>
/// <remarks>
/// Only one daemon can write a journal: its session holds an advisory lock, and every transaction names the owner and the number of the one
/// before it. The latter works even behind a proxy that shares sessions. While the server cannot be reached, writes wait and nothing is
/// acknowledged. To Raft this is a slow disk, so the entry is committed by other managers or not at all. When the server is back, the
/// number of its last transaction shows whether the interrupted one has to be repeated. If the server is unreachable for longer than
/// <see cref="JournalOptions.ServerTimeout"/>, the journal fails and the manager stops, so that a leader without a journal does not stay
/// leader.
/// </remarks>
internal sealed partial class PostgresStore : IJournalStore
{
    /// <summary>The file in the journal's directory that holds the persistence id of its rows on the server.</summary>
    internal const string IdFileName = "journal.id";

    private readonly JournalOptions options;
    private readonly NpgsqlDataSource source;
    private readonly Guid owner = Guid.NewGuid();
    private readonly ServerRetry wait;
    private NpgsqlConnection? connection;
    private ulong writes;

    internal PostgresStore(JournalOptions options)
    {
        this.options = options;
        var uri = PostgresUri.Read(options.Server!);
        uri.ApplicationName = "orch";
        uri.Pooling = false; // the lock belongs to the session
        uri.MaxAutoPrepare = 16;
        uri.AutoPrepareMinUsages = 2;
        uri.CommandTimeout = 15;
        uri.KeepAlive = 10;
        var builder = new NpgsqlSlimDataSourceBuilder(uri.ConnectionString);
        builder.EnableTransportSecurity();
        source = builder.Build();
        Name = $"postgres://{uri.Host}:{uri.Port}/{uri.Database}";
        wait = new(options, Name, IsTemporary, Disconnect);
    }

    public string Name { get; }

    public StoredRows Open()
    {
        try
        {
            return wait.Open(() =>
            {
                connection ??= Connect();
                PrepareSchema();
                File.WriteAllText(Path.Combine(options.Directory, IdFileName), options.PersistenceId);
                Claim();
                var rows = PostgresTables.Read(connection, options.PersistenceId);
                writes = rows.Head?.Head.Writes ?? 0;
                return rows;
            });
        }
        catch (Exception e) when (e is InvalidCastException or FormatException or OverflowException)
        {
            throw new JournalDamage(Name, options.Directory).Damaged($"its rows cannot be read: {e.Message}", e);
        }
        catch (NpgsqlException e)
        {
            throw new JournalException($"the journal {Name} cannot be opened: {e.Message}", e);
        }
    }

    public byte[]? ReadChunk(long series, int number) => Persist(() =>
    {
        using var read = PostgresTables.Command(
            connection!, "SELECT payload FROM orch.snapshot_pieces WHERE persistence_id = $1 AND series = $2 AND number = $3",
            options.PersistenceId);
        read.Parameters.Add(new NpgsqlParameter<long> { TypedValue = series });
        read.Parameters.Add(new NpgsqlParameter<int> { TypedValue = number });
        return read.ExecuteScalar() as byte[];
    });

    public void Erase()
    {
        using var once = source.OpenConnection();
        PostgresTables.Delete(once, options.PersistenceId);
    }

    public void GiveUp() => wait.GiveUp();

    public void Dispose()
    {
        connection?.Dispose();
        source.Dispose();
        wait.Dispose();
    }

    private NpgsqlConnection Connect()
    {
        var next = source.OpenConnection();
        try
        {
            if (Setting(next, "fsync") != "on")
                throw new JournalException(
                    $"the server of the journal {Name} runs with fsync=off and can lose what it has acknowledged: set fsync=on");
            if (Setting(next, "synchronous_commit") is "off" or "local") // settings that also wait for standbys are kept
                Execute(next, "SET synchronous_commit = on");
            using var take = PostgresTables.Command(
                next, "SELECT pg_try_advisory_lock(hashtextextended('orch journal ' || $1, 0))", options.PersistenceId);
            return take.ExecuteScalar() is true
                ? next
                : throw new JournalInUseException($"the journal {Name} of node {options.PersistenceId} is in use by another daemon");
        }
        catch
        {
            next.Dispose();
            throw;
        }
    }

    private void PrepareSchema()
    {
        using var make = connection!.BeginTransaction();
        Execute(connection, "SELECT pg_advisory_xact_lock(hashtextextended('orch schema', 0))"); // several managers may start at once
        using (var exists = new NpgsqlCommand("SELECT to_regclass('orch.format') IS NOT NULL", connection))
        {
            if (exists.ExecuteScalar() is not true)
                Execute(connection, PostgresTables.Schema);
        }

        using var read = new NpgsqlCommand("SELECT version FROM orch.format", connection);
        if (read.ExecuteScalar() is not PostgresTables.Version and var version)
            throw new JournalException($"the journal {Name} has format {version}, but this version of orch reads {PostgresTables.Version}; start the version that wrote it");
        make.Commit();
    }

    /// <summary>Makes this daemon the owner. The previous owner can no longer write.</summary>
    private void Claim()
    {
        using var claim = PostgresTables.Command(
            connection!,
            "INSERT INTO orch.hard_state VALUES ($1, 0, 0, 0, 0, 0, 0, 0, NULL, $2) ON CONFLICT (persistence_id) DO UPDATE SET owner = $2",
            options.PersistenceId);
        claim.Parameters.Add(new NpgsqlParameter<Guid> { TypedValue = owner });
        claim.ExecuteNonQuery();
    }

    private T Persist<T>(Func<T> work) => wait.Persist(() =>
    {
        connection ??= Connect();
        return work();
    });

    private void Disconnect()
    {
        connection?.Dispose();
        connection = null;
    }

    /// <summary>The connection broke, or the server is stopping, starting or out of space. The same request can succeed later.</summary>
    private static bool IsTemporary(Exception e) => e switch
    {
        PostgresException error =>
            error.SqlState is ['0', '8', ..] or ['5', '3', ..] or ['4', '0', ..] or "57P01" or "57P02" or "57P03" or "57014" or "25006",
        NpgsqlException or SocketException or IOException or TimeoutException => true,
        _ => false,
    };

    private static string? Setting(NpgsqlConnection connection, string name)
    {
        using var read = new NpgsqlCommand("SELECT current_setting($1)", connection);
        read.Parameters.Add(new NpgsqlParameter<string> { TypedValue = name });
        return read.ExecuteScalar() as string;
    }

    private static void Execute(NpgsqlConnection connection, string sql)
    {
        using var command = new NpgsqlCommand(sql, connection);
        command.ExecuteNonQuery();
    }
}
