using System.Collections.Immutable;
using Orchestrator.Manager.Raft;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>Connects the members of the Raft group with the nodes of the cluster.</summary>
/// <param name="number">This manager's own member number, which the state may not know yet.</param>
internal sealed class RaftManagers(NodeId self, MemberKey number, Cluster cluster, IProposer log) : IManagers
{
    /// <summary>The managers' statuses according to gossip.</summary>
    internal Func<ImmutableArray<MemberStatus>> Statuses { get; init; } = static () => MemberStatus.None;

    /// <inheritdoc cref="ManagersView.OwnConditions"/>
    internal Func<IReadOnlyList<NodeCondition>> Conditions { get; init; } = static () => [];

    public ManagersView View
    {
        get
        {
            var members = log.Members;
            var names = new Dictionary<MemberKey, NodeId?>();
            foreach (var node in cluster.Current.NodeIndex.Managers.Values)
            {
                if (node.Id != self && node.ManagerStatus is { } status)
                    names[MemberNumber.For(node.Id, status.Member)] = node.Id;
            }

            names[number] = self;
            return new(
                self,
                log.Current.Leader is { } leader ? names.GetValueOrDefault(new(leader.Value)) : null,
                [
                    .. members.Voters.Concat(members.Learners).Distinct().Order().Select(p => new ManagerMember(
                        new(p.Value), names.GetValueOrDefault(new(p.Value)), members.Voters.Contains(p), members.IsReachable(p))),
                ])
            {
                Statuses = Statuses(), OwnConditions = Conditions(),
            };
        }
    }

    public Task AddAsync(MemberKey member, CancellationToken stop) => DoAsync(() => log.AddMemberAsync(new(member.Value), stop));

    public Task RemoveAsync(MemberKey member, CancellationToken stop) => DoAsync(() => log.RemoveMemberAsync(new(member.Value), stop));

    public Task HandOverAsync(CancellationToken stop)
    {
        var view = View;
        var next = view.Members.Where(m => m.Votes && m.Key != number && m.Reachable).MinBy(m => IsAway(view, m));
        return next is { } to
            ? DoAsync(() => log.TransferAsync(new(to.Key.Value), stop))
            : throw new ManagersException("there is no other manager that can take over the leadership");
    }

    /// <summary>
    /// The manager is leaving, has a failed disk, or another one cannot reach it. It gets the leadership only if there is no better
    /// candidate.
    /// </summary>
    private bool IsAway(ManagersView view, ManagerMember member) => member.Node is { } node
        && (view.StatusOf(node) is { State: not MemberState.Reachable } || StepDownPlan.HasFailedDisk(cluster.Current, node));

    private static async Task DoAsync(Func<Task> change)
    {
        try
        {
            await change();
        }
        catch (Exception lost) when (lost is NotLeaderException or ProposalDroppedException)
        {
            throw new ClusterUnavailableException(lost.Message, lost);
        }
        catch (MembershipException refused)
        {
            throw new ManagersException(refused.Message, refused);
        }
    }
}
