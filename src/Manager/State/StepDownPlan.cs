using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>Decides whether a leader whose disk has failed hands the leadership over.</summary>
public static class StepDownPlan
{
    /// <summary>It cannot store a vote, so the others have to be a majority. Otherwise it stays, and still serves reads.</summary>
    public static bool HandsOver(ClusterState state, ManagersView view)
    {
        var others = view.Members.Count(member => member is { Votes: true, Reachable: true, Node: { } node }
            && node != view.Self && !HasFailedDisk(state, node));
        return view.Leader == view.Self && others > view.Voters / 2;
    }

    /// <summary>Whether the condition is the failure of a disk that a manager writes.</summary>
    public static bool ConcernsManager(NodeCondition condition) =>
        condition.IsFailureOf(DiskUses.Journal) || condition.IsFailureOf(DiskUses.DataRoot);

    internal static bool HasFailedDisk(ClusterState state, NodeId node) =>
        state.Nodes.TryGetValue(node, out var known) && known.Status.Conditions.Any(ConcernsManager);
}
