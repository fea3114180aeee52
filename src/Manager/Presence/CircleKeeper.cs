using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Presence;

/// <summary>
/// Joins this manager to the gossip cluster (Akka.Cluster) that has Raft's leader, and downs old incarnations of managers.
/// </summary>
internal sealed class CircleKeeper(ManagerLife self, IManagerPresence presence, TimeProvider time)
{
    /// <summary>
    /// After this time with a leader that it does not see, or has not asked yet, a manager checks whether the leader is in another gossip
    /// cluster.
    /// </summary>
    private static readonly TimeSpan Apart = TimeSpan.FromSeconds(10);

    /// <summary>The delays between requests to managers. Those of release 0.1.0 cannot answer them.</summary>
    private static readonly Backoff Asking = new() { First = TimeSpan.FromSeconds(1), Most = TimeSpan.FromSeconds(30) };

    private NodeId? led;

    /// <summary>The leader that is in the same gossip cluster.</summary>
    private NodeId? confirmed;
    private long askedAt = time.GetTimestamp();
    private int asked;

    internal bool IsJoined => presence.Lives.Any(l => l.Life == self);

    /// <returns>False if the leader is in another gossip cluster, which only a new incarnation can join.</returns>
    internal async Task<bool> TurnAsync(ImmutableArray<NodeId> managers, NodeId? leader, CancellationToken stop)
    {
        var step = PresencePlan.Next(self, managers, leader, confirmed, presence.Lives);
        foreach (var over in step.Dismissed)
            presence.Dismiss(over);
        if ((step.Through.IsEmpty && !step.Found) || leader != led)
            (led, asked, askedAt) = (leader, 0, time.GetTimestamp());
        var joined = IsJoined;
        if (time.GetElapsedTime(askedAt) < (joined ? Apart : Asking.Delay(asked, 0)))
            return true;
        (asked, askedAt) = (asked + 1, time.GetTimestamp());
        foreach (var through in step.Through)
        {
            switch (await presence.JoinAsync(through, stop))
            {
                case CircleAnswer.Other:
                    return !joined;
                case CircleAnswer.Same:
                    confirmed = through;
                    return true;
            }
        }

        if (step.Found)
            presence.Found();
        return true;
    }
}
