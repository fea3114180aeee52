using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Manager;

/// <summary>This part finds the journal of a manager that need not run.</summary>
public sealed partial class ManagerHost
{
    /// <summary>Whether there is a manager's data under this data root, so that the daemon starts the manager again.</summary>
    public static bool Exists(string dataRoot) => Directory.Exists(JournalDirectory(dataRoot));

    /// <summary>The directory with the manager's data, which <c>swarm leave</c> deletes.</summary>
    public static string JournalDirectory(string dataRoot) => Path.Combine(dataRoot, "manager");

    /// <summary>Deletes the journal's rows on a server; see <see cref="Journals.Erase"/>.</summary>
    public static string? EraseJournal(string dataRoot, string? server) => Journals.Erase(JournalDirectory(dataRoot), server);

    /// <summary>The journal of a manager with these options.</summary>
    public static JournalOptions JournalOf(ManagerOptions options) => new()
    {
        Directory = JournalDirectory(options.DataRoot),
        PersistenceId = options.Member is { } member ? $"{options.NodeId}-{member:x16}" : options.NodeId.Value,
        Time = options.Time,
        Server = options.Journal,
        UnlockKey = options.UnlockKey,
        SyncDirectory = options.SyncDirectory,
        Commits = options.Commits,
        Outage = options.Outage,
        Log = options.Logs.CreateLogger("Orchestrator.Manager.Raft.Storage.Journal"),
    };
}
