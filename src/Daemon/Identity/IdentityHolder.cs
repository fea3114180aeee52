using System.Net;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Identity;

/// <summary>A member's identity, in memory and in its file.</summary>
internal sealed class IdentityHolder(NodeIdentityFile file, NodeIdentity first)
{
    private readonly Lock guard = new();
    private volatile NodeIdentity current = first;

    /// <summary>Signalled when <see cref="FollowAddresses"/> has changed the identity.</summary>
    internal Wakeup Followed { get; } = new();

    internal NodeIdentity Current => current;

    /// <summary>Writes the file first. If that fails, the identity has not changed, and the caller can try again.</summary>
    internal void Change(NodeIdentity next)
    {
        lock (guard)
        {
            file.Write(next);
            current = next;
        }
    }

    /// <summary>Follows this host's present addresses, in memory first: a full disk must not keep the node from its managers.</summary>
    internal NodeIdentity FollowAddresses()
    {
        lock (guard)
        {
            var next = OwnAddressPlan.Follow(current, NodeAddresses.Read(), TowardManagers);
            next = BoundAddressPlan.Follow(
                next, NodeAddresses.IsOnInterface,
                remote => ClusterEndpoints.SourceAddressFor(new IPEndPoint(remote, ClusterEndpoints.DefaultPort)));
            if (next == current)
                return next;
            current = next;
            Followed.Set();
            file.Write(next);
            return next;
        }
    }

    private IPAddress? TowardManagers() =>
        current.Managers.Select(m => ClusterEndpoints.Parse(m.Address)).OfType<EndPoint>().Select(ClusterEndpoints.SourceAddressFor)
            .FirstOrDefault(address => address is not null);

    /// <summary>Stores the managers' addresses, so that the node finds a manager after a restart.</summary>
    internal void KeepManagers(IReadOnlyList<ManagerPeer> known)
    {
        lock (guard)
        {
            if (known.Count > 0 && !known.SequenceEqual(current.Managers))
                Change(current with { Managers = known });
        }
    }

    internal void KeepPeers(IReadOnlyList<string> peers)
    {
        lock (guard)
        {
            if (!peers.SequenceEqual(current.Peers))
                Change(current with { Peers = peers });
        }
    }

    /// <summary>
    /// Clears the intent of <c>--force-new-cluster</c>, in memory first: the log already has the new cluster. If the file cannot be
    /// written, call this again: otherwise a restart would force a new cluster once more, without the managers that have joined since.
    /// </summary>
    internal void ClearForceNewCluster()
    {
        lock (guard)
        {
            current = current with { ForceNewCluster = false };
            file.Write(current);
        }
    }
}
