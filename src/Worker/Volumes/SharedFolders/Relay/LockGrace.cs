using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// The time after a server's start in which clients only reclaim their locks, as in NFS. It ends when all have done so, or when those that
/// cannot have ended their holders. Thread-safe.
/// </summary>
/// <param name="server">The pid of the server.</param>
internal sealed class LockGrace(int server, TimeProvider time)
{
    private readonly long began = time.GetTimestamp();
    private readonly Lock guard = new();
    private readonly HashSet<NodeId> reclaimed = [];
    private bool isOver;

    internal int Server => server;

    internal TimeSpan Left => LockLease.ServerWait - time.GetElapsedTime(began);

    internal void AddReclaimed(NodeId client)
    {
        lock (guard)
            reclaimed.Add(client);
    }

    internal bool IsOver(ServedFolder folder)
    {
        lock (guard)
            return isOver |= Left <= TimeSpan.Zero || (!folder.FollowsLoss && reclaimed.IsSupersetOf(folder.Clients));
    }
}
