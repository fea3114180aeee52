using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>The managers that are members of the Raft group, and how the leader changes them.</summary>
public interface IManagers
{
    /// <summary>The members now.</summary>
    ManagersView View { get; }

    /// <summary>Leader only. Admits a manager. Completes when it has a vote: at once if it has one.</summary>
    /// <exception cref="ClusterUnavailableException">This node no longer leads.</exception>
    /// <exception cref="ManagersException">The manager cannot be admitted; the message says why.</exception>
    Task AddAsync(MemberKey member, CancellationToken stop);

    /// <summary>Leader only. Removes a member, even if its node is gone. A leader that removes itself hands over the leadership.</summary>
    /// <exception cref="ClusterUnavailableException">This node no longer leads.</exception>
    /// <exception cref="ManagersException">The member cannot be removed; the message says why.</exception>
    Task RemoveAsync(MemberKey member, CancellationToken stop);

    /// <summary>Leader only. Hands the leadership to another voter that can be reached. Completes when this node no longer leads.</summary>
    /// <exception cref="ClusterUnavailableException">This node no longer leads.</exception>
    /// <exception cref="ManagersException">No other manager can take the leadership, or none did.</exception>
    Task HandOverAsync(CancellationToken stop);
}

/// <summary>A member's number in the Raft group.</summary>
public readonly record struct MemberKey(ulong Value) : IComparable<MemberKey>
{
    public int CompareTo(MemberKey other) => Value.CompareTo(other.Value);
}

/// <summary>One voter or learner of the Raft membership, with the node that it belongs to.</summary>
/// <param name="Node">The member's node; null if the state does not know it.</param>
/// <param name="Votes">False while the member only receives the log.</param>
/// <param name="Reachable">Whether the leader gets replies from it.</param>
public sealed record ManagerMember(MemberKey Key, NodeId? Node, bool Votes, bool Reachable);

/// <summary>The members of the Raft group, in the order of their keys.</summary>
public sealed record ManagersView(NodeId Self, NodeId? Leader, ImmutableArray<ManagerMember> Members)
{
    /// <summary>The managers' statuses according to gossip. They say more than Raft does, but Raft alone decides.</summary>
    internal ImmutableArray<MemberStatus> Statuses { get; init; } = MemberStatus.None;

    /// <summary>This node's present conditions. Those that end its session never reach the state.</summary>
    internal IReadOnlyList<NodeCondition> OwnConditions { get; init; } = [];

    /// <summary>Null if no manager has reported on the node.</summary>
    public MemberStatus? StatusOf(NodeId node) => Statuses.FirstOrDefault(s => s.Node == node);

    internal int Voters => Members.Count(member => member.Votes);

    internal int ReachableVoters => Members.Count(member => member is { Votes: true, Reachable: true });

    internal bool ReachesMajority => Connected().Count * 2 > Voters;

    /// <summary>The voters that this manager reaches according to gossip, which also works without a leader, and itself.</summary>
    internal List<NodeId> Connected() =>
    [
        .. Members.Where(member => member.Votes).Select(member => member.Node).OfType<NodeId>()
            .Where(node => node == Self || StatusOf(node) is { State: MemberState.Reachable }),
    ];

    /// <summary>The leader, and the members from which it gets replies.</summary>
    internal List<NodeId> ListReachable() => [.. Members.Where(member => member.Reachable).Select(member => member.Node).OfType<NodeId>()];

    /// <summary>The members from which the leader gets no replies.</summary>
    internal List<NodeId> ListSilent() => [.. Members.Where(member => !member.Reachable).Select(member => member.Node).OfType<NodeId>()];

    internal Reachability ReachabilityOf(NodeId node) => Find(node) switch
    {
        // Gossip reports "unreachable" as soon as any manager misses this one. While there is a leader, the leader's view counts.
        { Reachable: true } when Leader is null && StatusOf(node) is { State: MemberState.Unreachable } => Reachability.Unreachable,
        { Reachable: true } => Reachability.Reachable,
        { Reachable: false } => Reachability.Unreachable,
        null => Reachability.Unknown, // it has not been admitted yet
    };

    internal ManagerMember? Find(NodeId node) => Members.FirstOrDefault(m => m.Node == node);

    /// <summary>Whether the other members would have a majority if this one were removed.</summary>
    internal bool HasQuorumWithout(MemberKey gone)
    {
        var rest = Members.Where(m => m.Votes && m.Key != gone).ToList();
        return rest.Count(m => m.Reachable) > rest.Count / 2;
    }
}

/// <summary>A change of managers is not possible; the message tells the operator why.</summary>
internal sealed class ManagersException(string message, Exception? inner = null) : Exception(message, inner);
