using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Identity;
using Orchestrator.Linux;
using Orchestrator.Manager;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Daemon.Offline;

/// <summary>Copies the journal of this host's manager to another kind of storage, while the daemon is stopped.</summary>
public static class JournalMove
{
    /// <summary>The reasons why a journal cannot be kept on a server; empty if it can.</summary>
    /// <param name="server"><c>postgres://…</c> or <c>mysql://…</c>.</param>
    /// <param name="isAddress">Whether the text is such an address. If it is, the reasons are about something else.</param>
    public static IReadOnlyList<string> Problems(string server, out bool isAddress)
    {
        isAddress = JournalAddress.Problems(server).Count == 0;
        return JournalAddress.ProblemsOnThisHost(server);
    }

    /// <param name="from">The server to copy from; null: SQLite below the data root.</param>
    /// <param name="to">The server to copy to; null: SQLite below the data root.</param>
    /// <returns>The number of log entries and of snapshot chunks.</returns>
    /// <exception cref="DaemonException">There is no manager, or one of the journals cannot be read or written.</exception>
    public static (int Entries, int Chunks) Copy(string dataRoot, string? from, string? to)
    {
        if (new NodeIdentityFile(dataRoot).Read() is not { Worker: false } identity || !ManagerHost.Exists(dataRoot))
            throw new DaemonException($"there is no manager's journal in {dataRoot}: give the --data-root of the manager's daemon");
        JournalOptions Journal(string? server) => ManagerHost.JournalOf(new()
        {
            NodeId = identity.NodeId, Member = identity.Member, DataRoot = dataRoot, Journal = server,
            SyncDirectory = FileOps.SyncDirectory, Logs = NullLoggerFactory.Instance,
        });
        try
        {
            return new JournalCopy(Journal(from), Journal(to)).Run();
        }
        catch (Exception e) when (e is JournalException or Npgsql.NpgsqlException or IOException or UnauthorizedAccessException)
        {
            throw new DaemonException(e.Message, e);
        }
    }
}
