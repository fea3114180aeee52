using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Gossip;

/// <summary>A manager's next step in gossip membership.</summary>
/// <param name="Seeds">The managers whose gossip cluster to try to join, in this order.</param>
/// <param name="Bootstrap">Start a new gossip cluster if none of them is in one.</param>
/// <param name="Downed">Incarnations that have ended.</param>
internal sealed record GossipStep(ImmutableArray<NodeId> Seeds, bool Bootstrap, ImmutableArray<Incarnation> Downed);

/// <summary>
/// Decides which gossip cluster a manager joins: the one that has Raft's leader. Managers outside of it join through the leader, and a
/// leader without a gossip cluster joins through any manager that has one. So two gossip clusters become one. They form if managers start
/// during a network partition, or if a manager that let another one join dies before it has notified the others.
/// </summary>
internal static class GossipPlan
{
    /// <summary>The managers according to the replicated state.</summary>
    internal static ImmutableArray<NodeId> Managers(ClusterState state) =>
        [.. state.NodeIndex.Managers.Values.Where(n => n.ManagerStatus is not null).Select(n => n.Id)];

    /// <param name="confirmed">
    /// The leader that was in the same gossip cluster when it was asked. The incarnations alone do not prove that: the gossip cluster may
    /// be one that it has left.
    /// </param>
    internal static GossipStep Next(
        Incarnation self, ImmutableArray<NodeId> managers, NodeId? leader, NodeId? confirmed,
        ImmutableArray<IncarnationStatus> incarnations)
    {
        var others = managers.Where(m => m != self.Node);
        if (!incarnations.Any(l => l.Incarnation == self))
            return leader is not { } leads ? new([], false, []) : leads == self.Node ? new([.. others], true, []) : new([leads], false, []);
        if (leader == self.Node)
            return new([], false,
                [.. incarnations.Where(l => l.Incarnation != self && IsOver(l, managers, incarnations)).Select(l => l.Incarnation)]);
        var isSeen = leader == confirmed && incarnations.Any(l => l.Incarnation.Node == leader && l.Reachable);
        return new(leader is { } missed && !isSeen ? [missed] : [], false, []);
    }

    /// <summary>One record for each manager. If it has several incarnations, the one that can be reached counts, then the newest.</summary>
    internal static ImmutableArray<MemberStatus> MemberStatuses(ImmutableArray<IncarnationStatus> incarnations) =>
    [
        .. incarnations.GroupBy(l => l.Incarnation.Node)
            .Select(node => node.OrderByDescending(l => l.Reachable).ThenByDescending(l => l.Incarnation.Began).First())
            .Select(l => new MemberStatus(l.Incarnation.Node, State(l), l.Since, l.Release))
            .OrderBy(s => s.Node.Value, StringComparer.Ordinal),
    ];

    private static MemberState State(IncarnationStatus incarnation) =>
        incarnation.Leaving ? MemberState.Leaving : incarnation.Reachable ? MemberState.Reachable : MemberState.Unreachable;

    /// <summary>
    /// The incarnation has ended if Raft has removed the manager, if the manager announced that it leaves and is gone, or if it is back in
    /// another incarnation. A manager that is only silent is never removed.
    /// </summary>
    private static bool IsOver(
        IncarnationStatus incarnation, ImmutableArray<NodeId> managers, ImmutableArray<IncarnationStatus> incarnations) =>
        !managers.Contains(incarnation.Incarnation.Node) || (!incarnation.Reachable
            && (incarnation.Leaving || incarnations.Any(l => l.Incarnation.Node == incarnation.Incarnation.Node && l.Reachable)));
}
