using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the problems of nodes and of the managers' quorum.</summary>
internal static class NodeProblems
{
    /// <summary>Passes over all nodes only while one of them is neither ready nor down.</summary>
    /// <param name="unknown">Gets the keys of the problems that a worse one hides, such as the conditions of a node that is down.</param>
    internal static List<ClusterProblem> List(ClusterState state, ManagersView view, ISet<string> unknown)
    {
        var index = state.NodeIndex;
        var nodes = index.ByState.GetValueOrDefault((int)NodeState.Ready) + index.Down.Count < state.Nodes.Count
            ? state.Nodes.Values
            : index.Down.Values.Concat(index.Managers.Values).Concat(index.WithConditions.Values).DistinctBy(node => node.Id);
        List<ClusterProblem> problems = FindQuorum(state, view) is { } quorum ? [quorum] : [];
        if (view.Leader is null)
            unknown.Add($"{ProblemSubject.Cluster}/{QuorumAtRisk.Aspect}");
        foreach (var node in nodes)
        {
            if (FindAbsence(node, view) is { } absence)
                problems.Add(absence);
            var conditions = node.Status.Conditions.Where(condition => !PortProblems.IsAboutToEnd(state, node, condition))
                .Select(condition => From(ProblemSubject.For(node), condition));
            if (node.Status.State == NodeState.Down)
                unknown.UnionWith(conditions.Select(problem => problem.Key)
                    .Where(key => !key.StartsWith(ProblemSubject.Cluster, StringComparison.Ordinal)));
            else
                problems.AddRange(conditions);
        }

        return problems;
    }

    internal static ClusterProblem From(ProblemSubject node, NodeCondition condition)
    {
        var problem = FindCondition(condition.Type).On(node, ("part", condition.Subject), ("error", condition.Message));

        // The leader does this work. Its key stays the same when another node takes over.
        var isOfCluster = condition is { Type: ConditionTypes.NotificationFailing }
            or { Type: ConditionTypes.BackupFailing, Subject: "repository" };
        return problem with
        {
            Key = isOfCluster ? $"{ProblemSubject.Cluster}/{condition.Type}/{condition.Subject}" : problem.Key,
            Since = condition.Since, IsConfidential = Confidential.IsTextOf(condition),
        };
    }

    /// <param name="manager">One of those that this manager reaches.</param>
    internal static ClusterProblem DescribeNoLeader(ClusterState state, ManagersView view, NodeId manager) => NoLeader.On(
        new(ProblemSubject.Cluster, "", VolumeReasons.Hostname(state, manager)), ("part", manager.Value),
        ("reachable", view.Connected().Count), ("managers", view.Voters));

    private static ClusterProblem? FindAbsence(Node node, ManagersView view) => node switch
    {
        { Status: { State: NodeState.Down, SilentSince: null } } => NodeLeft.On(ProblemSubject.For(node)),
        { Status.State: NodeState.Ready } when node.ManagerStatus is null || view.ReachabilityOf(node.Id) != Reachability.Unreachable =>
            null,
        _ => NodeDown.On(ProblemSubject.For(node), (node.Status.State.ToWireName(), true)) with { Since = node.Status.SilentSince },
    };

    /// <summary>One or two managers never have one to spare. That is the operator's choice, and no problem.</summary>
    internal static ClusterProblem? FindQuorum(ClusterState state, ManagersView view)
    {
        if (view.Leader is null)
            return DescribeNoLeader(state, view, view.Self);
        var isLost = view.ReachableVoters <= view.Voters / 2;
        var subject = new ProblemSubject(ProblemSubject.Cluster, "", "managers");
        return view.ReachableVoters < view.Voters && view.ReachableVoters <= (view.Voters / 2) + 1
            ? QuorumAtRisk.On(subject, ("reachable", view.ReachableVoters), ("managers", view.Voters), ("lost", isLost))
            : null;
    }
}
