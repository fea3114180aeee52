using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Identity;

/// <summary>A member's files: identity, credentials and, on a manager, the journal.</summary>
internal sealed class NodeFiles
{
    private readonly string dataRoot;
    private readonly string? server;
    private readonly ILogger log;

    /// <param name="server">The journal's server (<c>--journal</c>); null: the journal is in the data root.</param>
    internal NodeFiles(string dataRoot, string? server, ILogger log)
    {
        (this.dataRoot, this.server, this.log) = (dataRoot, server, log);
        Identity = new(dataRoot);
        Credentials = new(Identity.Certificates);
    }

    internal NodeIdentityFile Identity { get; }

    internal NodeCredentialsFile Credentials { get; }

    /// <summary>An empty file that keeps a refused clone from competing with its original again, as after a power cut of both.</summary>
    internal string CloneMarker => Path.Combine(Identity.Directory, "refused");

    internal bool HasJournal => ManagerHost.Exists(dataRoot);

    /// <summary>Draws a new member number for an empty journal.</summary>
    internal static ulong DrawNumber() => MemberNumber.Draw(RandomNumberGenerator.Fill);

    /// <summary>Reads the credentials; null if there are none.</summary>
    /// <exception cref="DaemonException">The credentials are damaged.</exception>
    internal NodeCredentials? ReadCredentials()
    {
        try
        {
            return Credentials.Read();
        }
        catch (CryptographicException damaged)
        {
            throw new DaemonException(damaged.Message, damaged);
        }
    }

    /// <summary>Removes all files, the identity first.</summary>
    internal void Forget()
    {
        Identity.Delete();
        DropJournal();
    }

    /// <summary>Removes the journal, if there is one. Its member number must not be used again.</summary>
    internal void DropJournal()
    {
        if (!HasJournal)
            return;
        if (ManagerHost.EraseJournal(dataRoot, server) is { } left)
            log.JournalNotRemoved(left);
        DropJournalFiles();
    }

    /// <summary>Removes the journal's files, and leaves its rows on a server.</summary>
    internal void DropJournalFiles()
    {
        if (!HasJournal)
            return;
        Directory.Delete(ManagerHost.JournalDirectory(dataRoot), recursive: true);
        FileOps.SyncDirectory(dataRoot);
    }

    /// <summary>
    /// Gives a manager without a journal a new member number. The journal is missing if the manager had not started it yet, or if an
    /// operator removed it because it was damaged. The leader then admits this manager as a new member in place of the former one.
    /// </summary>
    /// <exception cref="DaemonException">This node knows no other manager that has the cluster's state.</exception>
    internal NodeIdentity WithNewNumber(NodeIdentity identity)
    {
        if (!identity.KnowsOtherManagers())
        {
            throw new DaemonException(
                $"this manager's journal {ManagerHost.JournalDirectory(dataRoot)} is missing, and this node knows no other manager that has the swarm's state; remove {Identity.Directory}, start the daemon again, and run \"orch swarm restore\" with the newest backup, or \"orch swarm init\" for a new swarm");
        }

        var again = identity with { Joined = true, Member = DrawNumber() };
        Identity.Write(again);
        log.RejoinsWithEmptyJournal(identity.NodeId.Value);
        return again;
    }
}
