using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>Whether a healed cluster has become one again: its managers, what they store, and the tasks.</summary>
internal sealed class ClusterConvergence(
    List<SimulatedManager> managers, List<SimulatedAgent> agents, List<SimulatedClient> clients, Oracle oracle)
{
    /// <summary>The members as the leader sees them; a removed manager's view does not count.</summary>
    internal IEnumerable<SimulatedManager> Members =>
        managers.First(m => m.Instance!.Host.Raft.Current.IsLeader).Instance!.Host.Raft.Members is var all
            ? managers.Where(m => all.Voters.Contains(m.Peer) || all.Learners.Contains(m.Peer))
            : [];

    /// <summary>The first disagreement in the cluster; null: none.</summary>
    internal string? Missing()
    {
        if (clients.Find(c => !c.IsIdle) is not null)
            return "a client still waits for its answer";
        if (managers.Find(m => m.Instance is null) is { } down)
            return $"{down.Node} is down";
        if (managers.Count(m => m.Instance!.Host.Raft.Current.IsLeader) != 1)
            return "there is not one leader";
        if (managers.Find(m => m.RequestsAdmission && !Members.Contains(m)) is { } outside)
            return $"{outside.Node} is not taken in";
        if (Members.FirstOrDefault(m => m.Instance!.Host.Cluster.Current.Index != oracle.State.Index) is { } behind)
            return $"{behind.Node} is at {behind.Instance!.Host.Cluster.Current.Index} of {oracle.State.Index}";
        if (Unseen() is { } unseen)
            return unseen;
        if (agents.Count == 0)
            return null;
        var managing = managers.Select(m => m.Node); // they run no agents here
        return Convergence.Missing(oracle.State with { Nodes = managing.Aggregate(oracle.State.Nodes, (all, n) => all.Remove(n)) }, agents);
    }

    /// <summary>Every Raft member sees every other, once all of them are there.</summary>
    private string? Unseen()
    {
        var members = Members.ToList();
        if (members.Count < 2)
            return null;
        var unseen = from one in members
                     from other in members
                     where one.Instance!.Host.Managers.View.StatusOf(other.Node) is not { State: MemberState.Reachable }
                     select $"{one.Node} does not see {other.Node}";
        return unseen.FirstOrDefault();
    }
}
