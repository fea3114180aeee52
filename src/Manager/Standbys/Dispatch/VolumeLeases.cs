using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.Standbys.Dispatch;

/// <summary>
/// Grants the leases of <see cref="Shared.Protocol.HeartbeatReply.VolumeLease"/>. A failover waits for a full lease after a committed state
/// has shown the primary as down, or its lease as revoked. So a lease counts from the last time at which this manager's state is known to
/// have been the newest, and a leader that is cut off or deposed grants ever shorter ones.
/// </summary>
internal sealed class VolumeLeases(ICluster cluster, TimeProvider time)
{
    /// <summary>A node that depends on the lease sends heartbeats at least this often, whatever the cluster's period.</summary>
    private static readonly TimeSpan MaxPeriod = FailoverPolicy.MaxLease / 5;

    /// <summary>A lease is one period old when it is granted. A short one must not run so low that the primary asks its standbys.</summary>
    private const int PeriodsInShortLease = 10;

    private readonly Wakeup wanted = new();
    private readonly Lock guard = new();
    private long? confirmedAt;

    /// <summary>Completes when the state has every change that was acknowledged before the call.</summary>
    /// <exception cref="ClusterUnavailableException">There is no leader to confirm it.</exception>
    internal async Task ConfirmAsync(CancellationToken stop)
    {
        var asked = time.GetTimestamp();
        await cluster.FreshAsync(stop);
        lock (guard)
            confirmedAt = confirmedAt > asked ? confirmedAt : asked;
    }

    /// <summary>Confirms the state in the background, so that no heartbeat waits for the other managers.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await wanted.WaitAsync(stop);
            try
            {
                await ConfirmAsync(stop);
            }
            catch (ClusterUnavailableException)
            {
                // The leases run out, as they must without a quorum. The next heartbeat asks again.
            }
        }
    }

    /// <param name="clusterPeriod">The time between two heartbeats of a node without volumes.</param>
    /// <returns>The node's lease, and the longest time until its next heartbeat.</returns>
    internal (TimeSpan Lease, TimeSpan MaxPeriod) Grant(NodeId node, TimeSpan clusterPeriod)
    {
        long? confirmed;
        lock (guard)
            confirmed = confirmedAt;
        var state = cluster.Current;
        var volumes = state.VolumeIndex.OnNode(node).Select(name => state.Volumes[name]).ToList();
        if (volumes.Exists(volume => volume.Fences(node)))
            return (TimeSpan.Zero, MaxPeriod);

        // One lease covers all volumes of the node. Those with a longer one get the rest from their standbys.
        var length = volumes.Where(volume => volume.Primary == node).Min(volume => volume.ShortLease?.Length) ?? FailoverPolicy.MaxLease;
        var period = length < FailoverPolicy.MaxLease ? length / PeriodsInShortLease : MaxPeriod;

        // A standby gets its first copy only after the primary has read of it in this session, so no failover can be under way.
        if (!volumes.Exists(volume => volume.Primary == node && volume.Standbys.Count > 0))
            return (length, volumes.Exists(volume => volume.Policy.Copies > 0) ? period : TimeSpan.MaxValue);

        // A confirmation is a round of messages between the managers, so it serves as many heartbeats as fit into the longest period.
        var age = confirmed is { } since ? time.GetElapsedTime(since) : length;
        if (age + clusterPeriod > period)
            wanted.Set();
        var left = state.Nodes.GetValueOrDefault(node) is { Status.State: not NodeState.Down } ? length - age : TimeSpan.Zero;
        return (left > TimeSpan.Zero ? left : TimeSpan.Zero, period);
    }
}
