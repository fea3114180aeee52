using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// Joins this manager to the gossip cluster (Akka.Cluster) that has Raft's leader, and downs old incarnations of managers.
/// </summary>
internal sealed class GossipJoiner(Incarnation self, IManagerGossip gossip, TimeProvider time)
{
    /// <summary>
    /// After this time with a leader that it does not see, or has not asked yet, a manager checks whether the leader is in another gossip
    /// cluster.
    /// </summary>
    private static readonly TimeSpan SplitCheckDelay = TimeSpan.FromSeconds(10);

    /// <summary>The delays between requests to managers.</summary>
    private static readonly Backoff JoinBackoff = new() { First = TimeSpan.FromSeconds(1), Max = TimeSpan.FromSeconds(30) };

    private NodeId? led;

    /// <summary>The leader that is in the same gossip cluster.</summary>
    private NodeId? confirmed;
    private long askedAt = time.GetTimestamp();
    private int asked;

    internal bool IsJoined => gossip.Incarnations.Any(l => l.Incarnation == self);

    /// <returns>False if the leader is in another gossip cluster, which only a new incarnation can join.</returns>
    internal async Task<bool> TurnAsync(ImmutableArray<NodeId> managers, NodeId? leader, CancellationToken stop)
    {
        var step = GossipPlan.Next(self, managers, leader, confirmed, gossip.Incarnations);
        foreach (var over in step.Downed)
            gossip.Down(over);
        if ((step.Seeds.IsEmpty && !step.Bootstrap) || leader != led)
            (led, asked, askedAt) = (leader, 0, time.GetTimestamp());
        var joined = IsJoined;
        if (time.GetElapsedTime(askedAt) < (joined ? SplitCheckDelay : JoinBackoff.Delay(asked, 0)))
            return true;
        (asked, askedAt) = (asked + 1, time.GetTimestamp());
        foreach (var through in step.Seeds)
        {
            switch (await gossip.JoinAsync(through, stop))
            {
                case JoinResult.Other:
                    return !joined;
                case JoinResult.Same:
                    confirmed = through;
                    return true;
            }
        }

        if (step.Bootstrap)
            gossip.Bootstrap();
        return true;
    }
}
