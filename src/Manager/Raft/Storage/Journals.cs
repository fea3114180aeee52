using System.Net.Sockets;
using Npgsql;
using Orchestrator.Manager.Raft.Storage.Keys;
using Orchestrator.Manager.Raft.Storage.Postgres;
using Orchestrator.Manager.Raft.Storage.Sidecar;
using Orchestrator.Manager.Raft.Storage.Sqlite;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Creates the kind of journal that the options ask for.</summary>
internal static class Journals
{
    /// <summary>Returns the journal before it is opened: <see cref="IJournal.OpenAsync"/> does that and reports problems.</summary>
    /// <exception cref="JournalException">The server's address is not valid.</exception>
    internal static ISealedJournal Open(JournalOptions options) =>
        new Journal(options, Store(options));

    /// <exception cref="JournalException">The server's address is not valid.</exception>
    internal static IJournalStore Store(JournalOptions options)
    {
        if (options.Server is null)
            return new SqliteStore(options);
        if (JournalAddress.Problems(options.Server) is { Count: > 0 } problems)
            throw new JournalException($"--journal: {string.Join("; ", problems)}");
        return MySqlUri.IsMySql(options.Server) ? new SidecarStore(options) : new PostgresStore(options);
    }

    /// <summary>Deletes a server's rows of the journal in a directory, before the directory itself is deleted.</summary>
    /// <returns>Null, or why the rows could not be deleted and what to do.</returns>
    internal static string? Erase(string directory, string? server)
    {
        var idFile = Path.Combine(directory, PostgresStore.IdFileName);
        if (!File.Exists(idFile))
            return null;
        var id = File.ReadAllText(idFile);
        try
        {
            if (server is null)
                throw new JournalException("the daemon was started without its --journal");
            using var store = Store(new() { Directory = directory, PersistenceId = id, Server = server });
            store.Erase();
            return null;
        }
        catch (Exception e) when (e is NpgsqlException or SocketException or IOException or TimeoutException or JournalException)
        {
            return $"{e.Message}. You can delete its rows in orch's tables yourself: their persistence_id is '{id}'";
        }
    }

    /// <summary>Whether the journal in a directory opens only with an unlock key. False if there is no journal.</summary>
    /// <exception cref="JournalException">The file with its keys is damaged.</exception>
    internal static bool IsLocked(string directory)
    {
        var file = new JournalKeyFile(directory, static _ => { });
        return file.Exists && JournalKeys.AreLocked(file);
    }
}
