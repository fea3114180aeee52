using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Carries out requested changes of members and of the leader.</summary>
/// <param name="timeout">How long a peer has to take over the leadership.</param>
internal sealed class MemberChanges(RaftCore core, TimeSpan timeout)
{
    private readonly List<NodeMessage.Request> changes = [];

    internal void Take(NodeMessage.Request change)
    {
        if (core.Role != Role.Leader)
            change.Done.TrySetException(RaftErrors.NotLeader(core));
        else if (change is NodeMessage.Transfer(var to, var done) && to != core.Self && !core.TransferTo(to))
            done.TrySetException(new MembershipException($"manager {to} does not vote in this cluster, so it cannot lead"));
        else
            changes.Add(change);
    }

    /// <summary>
    /// Completes requests for changes that are done or impossible, and proposes the next change. Returns true if the core has something new
    /// to do.
    /// </summary>
    internal bool Advance()
    {
        if (changes.Count == 0 && core.Membership.Learners.IsEmpty)
            return false;
        changes.RemoveAll(c => c.Done.Task.IsCompleted || TryComplete(c));
        if (core.Role != Role.Leader || core.IsChanging)
            return false;
        if (changes.Count == 0 && core.Membership.Learners.IsEmpty)
            return false;
        var remove = changes.OfType<NodeMessage.Remove>().Select(r => r.Peer).ToList();
        var add = changes.OfType<NodeMessage.Add>().Select(a => a.Peer).Except(remove).ToList();
        var step = MembershipPlan.Next(core.Membership, add, remove, core.IsCaughtUp);
        foreach (var last in changes.OfType<NodeMessage.Remove>().Where(r => step.Refused.Contains(r.Peer)))
            last.Done.TrySetException(
                new MembershipException(
                    $"manager {last.Peer} is the last voter: without it the cluster's state could not be read or changed"));
        return step.Changes(core.Membership) && core.ProposeMembership(step.Voters, step.Learners) is not null;
    }

    internal void Stop() => changes.ForEach(c => c.Done.TrySetException(RaftErrors.Stopping()));

    private bool TryComplete(NodeMessage.Request change)
    {
        var decided = !core.IsChanging;
        var now = core.Membership;
        return change switch
        {
            NodeMessage.Add(var peer, var done) when decided && now.Voters.Contains(peer) => done.TrySetResult(core.Log.MembershipIndex),
            NodeMessage.Remove(var peer, var done) when decided && !now.IsMember(peer) => done.TrySetResult(core.Log.MembershipIndex),
            NodeMessage.Transfer(var to, var done) when core.Role != Role.Leader || to == core.Self => done.TrySetResult(core.Log.Last),
            NodeMessage.Transfer(var to, var done) when core.Transferee != to => done.TrySetException(
                new MembershipException($"manager {to} did not take over the leadership within {timeout}; this manager still leads")),
            NodeMessage.Add(var peer, var done) when changes.Any(c => c is NodeMessage.Remove(var gone, _) && gone == peer) =>
                done.TrySetException(new MembershipException($"manager {peer} is being removed")),
            { Done: var done } when core.Role != Role.Leader =>
                done.TrySetException(new ProposalDroppedException("leadership was lost before it was done")),
            _ => false,
        };
    }
}
