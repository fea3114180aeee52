using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Backups.Api;

/// <summary>Makes a backup on a running manager.</summary>
public static class SwarmBackup
{
    /// <summary>The backup holds every change that any manager acknowledged before the call.</summary>
    /// <exception cref="ClusterUnavailableException">There is no leader to confirm that this manager has them all.</exception>
    /// <exception cref="BackupException">The secret cannot be used, or the state is too large.</exception>
    public static async Task<byte[]> MakeAsync(RunningManager manager, BackupSecret secret, DateTimeOffset now, CancellationToken stop)
    {
        secret.Check();
        var state = await manager.Cluster.FreshAsync(stop);
        return BackupFile.Write(state, state.Nodes.GetValueOrDefault(manager.Self)?.Description?.Hostname ?? "", secret, now);
    }
}
