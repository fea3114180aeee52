using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the floating addresses that have no holder, or several.</summary>
internal static class FloatingProblems
{
    /// <summary>Passes over all nodes for each address.</summary>
    /// <param name="unknown">Gets the keys of all addresses while there is no leader, which alone stores the nodes' reports.</param>
    internal static List<ClusterProblem> List(ClusterState state, ManagersView view, ISet<string> unknown)
    {
        List<ClusterProblem> problems = [];
        foreach (var address in state.Swarm?.Spec.Floating?.Addresses ?? [])
        {
            var subject = new ProblemSubject(ProblemSubject.Cluster, "", address);
            var unheld = ProblemTypes.FloatingAddressUnheld.On(subject, ("part", address), ("label", state.RouteIndex.Config.NodeLabel));
            var holders = state.Nodes.Values.Where(node => NodeFloatingAddress.Find(node, address) is { IsHeld: true })
                .Select(node => VolumeReasons.Hostname(state, node.Id)).Order(StringComparer.Ordinal).ToList();
            if (view.Leader is null)
                unknown.Add(unheld.Key);
            else if (holders.Count == 0)
                problems.Add(unheld);
            else if (holders.Count > 1)
                problems.Add(ProblemTypes.FloatingAddressSplit.On(subject, ("part", address), ("nodes", string.Join(", ", holders))));
        }

        return problems;
    }
}
