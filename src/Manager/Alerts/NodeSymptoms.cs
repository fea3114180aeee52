using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Failures;

namespace Orchestrator.Manager.Alerts;

/// <summary>Finds the problems of nodes and of the managers' quorum.</summary>
internal static class NodeSymptoms
{
    /// <summary>Passes over all nodes only while one of them is neither ready nor down.</summary>
    internal static IEnumerable<Symptom> List(ClusterState state, ManagersView view)
    {
        var index = state.NodeIndex;
        var nodes = index.ByState.GetValueOrDefault((int)NodeState.Ready) + index.Down.Count < state.Nodes.Count
            ? state.Nodes.Values
            : index.Down.Values.Concat(index.Managers.Values).Concat(index.WithConditions.Values).DistinctBy(node => node.Id);
        return nodes.SelectMany(node => ForNode(NodeApi.Shown(node, view))).Concat(ForQuorum(view));
    }

    private static IEnumerable<Symptom> ForNode(Node node)
    {
        var (key, name, isDown) = ($"{AlertKeys.OfNode}/{node.Id}", NodeFaults.NameOf(node), node.Status.State == NodeState.Down);
        if (NodeFaults.DescribeAbsence(node) is { } reason)
            yield return new(key, name, $"node {name} is {(isDown ? "down" : "unreachable")}", reason);
        foreach (var condition in node.Status.Conditions)
        {
            // The leader does this work. Its alert stays the same when another node takes over.
            var isOfCluster = condition is { Type: ConditionTypes.NotificationFailing }
                or { Type: ConditionTypes.BackupFailing, Subject: "repository" };
            var own = $"{(isOfCluster ? AlertKeys.OfCluster : key)}/{condition.Type}/{condition.Subject}".TrimEnd('/');
            if (!isDown)
                yield return new(own, name, $"node {name} reports {condition.Type}", condition.Message);
            else if (!isOfCluster)
                yield return Symptom.Inconclusive(own);
        }
    }

    /// <summary>One or two managers never have one to spare. That is the operator's choice, and no event.</summary>
    private static IEnumerable<Symptom> ForQuorum(ManagersView view)
    {
        var (voters, reachable) = (view.Members.Count(m => m.Votes), view.Members.Count(m => m is { Votes: true, Reachable: true }));
        if (reachable < voters && reachable <= (voters / 2) + 1)
        {
            yield return new(
                $"{AlertKeys.OfCluster}/quorum", "managers", "the quorum has no manager to spare",
                FormattableString.Invariant($"{reachable} of {voters} managers remain: the loss of another one stops all changes"))
            {
                IsCritical = true,
            };
        }
    }
}
