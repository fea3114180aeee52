using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Presence;

/// <summary>A manager's next step in gossip membership.</summary>
/// <param name="Through">The managers whose gossip cluster to try to join, in this order.</param>
/// <param name="Found">Start a new gossip cluster if none of them is in one.</param>
/// <param name="Dismissed">Incarnations that have ended.</param>
internal sealed record PresenceStep(ImmutableArray<NodeId> Through, bool Found, ImmutableArray<ManagerLife> Dismissed);

/// <summary>
/// Decides which gossip cluster a manager joins: the one that has Raft's leader. Managers outside of it join through the leader, and a
/// leader without a gossip cluster joins through any manager that has one. So two gossip clusters become one. They form if managers start
/// during a network partition, or if a manager that let another one join dies before it has notified the others.
/// </summary>
internal static class PresencePlan
{
    /// <summary>The managers according to the replicated state.</summary>
    internal static ImmutableArray<NodeId> Managers(ClusterState state) =>
        [.. state.Nodes.Values.Where(n => n.ManagerStatus is not null).Select(n => n.Id)];

    /// <param name="confirmed">
    /// The leader that was in the same gossip cluster when it was asked. The incarnations alone do not tell: the gossip cluster may be one
    /// that it has left.
    /// </param>
    internal static PresenceStep Next(
        ManagerLife self, ImmutableArray<NodeId> managers, NodeId? leader, NodeId? confirmed, ImmutableArray<SeenLife> lives)
    {
        var others = managers.Where(m => m != self.Node);
        if (!lives.Any(l => l.Life == self))
            return leader is not { } leads ? new([], false, []) : leads == self.Node ? new([.. others], true, []) : new([leads], false, []);
        if (leader == self.Node)
            return new([], false, [.. lives.Where(l => l.Life != self && IsOver(l, managers, lives)).Select(l => l.Life)]);
        var isSeen = leader == confirmed && lives.Any(l => l.Life.Node == leader && l.Heard);
        return new(leader is { } missed && !isSeen ? [missed] : [], false, []);
    }

    /// <summary>One record for each manager. If it has several incarnations, the one that can be reached counts, then the newest.</summary>
    internal static ImmutableArray<ManagerSight> Sights(ImmutableArray<SeenLife> lives) =>
    [
        .. lives.GroupBy(l => l.Life.Node)
            .Select(node => node.OrderByDescending(l => l.Heard).ThenByDescending(l => l.Life.Began).First())
            .Select(l => new ManagerSight(l.Life.Node, State(l), l.Since, l.Release))
            .OrderBy(s => s.Node.Value, StringComparer.Ordinal),
    ];

    private static SightState State(SeenLife life) =>
        life.Leaving ? SightState.Leaving : life.Heard ? SightState.Reachable : SightState.Unreachable;

    /// <summary>
    /// The incarnation is over if Raft has removed the manager, if the manager said that it leaves and is gone, or if it is back in another
    /// incarnation. A manager that is only silent is never removed.
    /// </summary>
    private static bool IsOver(SeenLife life, ImmutableArray<NodeId> managers, ImmutableArray<SeenLife> lives) =>
        !managers.Contains(life.Life.Node) || (!life.Heard && (life.Leaving || lives.Any(l => l.Life.Node == life.Life.Node && l.Heard)));
}
