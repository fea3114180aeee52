using Orchestrator.Manager.Backups.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using static Orchestrator.Shared.Model.Problems.NodeFaults;

namespace Orchestrator.Manager.State.Nodes;

/// <summary>Decides which nodes can take over from a lost manager, and words the advice for a cluster of two nodes.</summary>
public static class TakeoverRules
{
    /// <summary>The workers that get copies of the state from this manager. Of several managers, another one takes over.</summary>
    public static List<Node> ListSuccessors(ClusterState state, NodeId manager) =>
        state.NodeIndex.Managers.Count == 1 && state.NodeIndex.Managers.ContainsKey(manager)
            ? [.. state.Nodes.Values.Where(node => IsPrepared(node) && PauseSteps.MayCall(state, node))]
            : [];

    /// <summary>The way on after the loss of one of two nodes, which is a manager; null in other clusters.</summary>
    internal static string? Advise(ClusterState state, NodeId lost) => state.Nodes.Count != 2 ? null : FindUnprepared(state)
        ?? $"\"orch swarm takeover\" on {NameOf(state.Nodes.Values.First(node => node.Id != lost))} would continue the cluster there, "
            + "with its standby copies";

    /// <summary>The advice for a manager and a worker that cannot take over; null in other clusters.</summary>
    internal static string? FindUnprepared(ClusterState state)
    {
        var worker = state.Nodes.Count == 2 ? state.Nodes.Values.FirstOrDefault(node => !ClusterCapability.CountsAsManager(node)) : null;
        if (worker is null || IsPrepared(worker))
            return null;
        return $"{NameOf(worker)} cannot take over if the manager is lost. To allow \"orch swarm takeover\" there, give it a copy "
            + $"of the cluster's state and secrets: {TakeoverLabel.Command(NameOf(worker))}";
    }

    private static bool IsPrepared(Node node) => node.Spec.Labels.GetValueOrDefault(TakeoverLabel.Key) == TakeoverLabel.Value
        && !ClusterCapability.CountsAsManager(node);
}
