using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Finds the reasons why a node that runs may not be heard. See <see cref="ClusterProblem.MayBeSlow"/>.</summary>
internal static class SilenceCauses
{
    /// <summary>A node that is only short of CPU is heard now and then. After this time it has probably crashed.</summary>
    private static readonly TimeSpan MaxSlowSilence = TimeSpan.FromMinutes(10);

    /// <summary>The cause may be at either end: in the node's last known conditions, or in those of the manager that misses it.</summary>
    internal static ClusterProblem AddToAbsence(
        ClusterProblem absence, ClusterState state, ManagersView view, Node node, DateTimeOffset now)
    {
        if (absence.Type != ProblemTypes.NodeDown)
            return absence;
        var listener = view.Leader ?? view.Self;
        var isLongSilent = now - node.Status.SilentSince > MaxSlowSilence;
        return absence.WithSlowCause(
            isLongSilent ? null : Find(state, view, ConditionTypes.CpuPressure, node.Id, listener),
            Find(state, view, ConditionTypes.CertificateTimeInvalid, node.Id, listener));
    }

    internal static ClusterProblem AddToNoLeader(ClusterProblem problem, ClusterState state, ManagersView view) => problem.WithSlowCause(
        Find(state, view, ConditionTypes.CpuPressure, view.Self), Find(state, view, ConditionTypes.CertificateTimeInvalid, view.Self));

    /// <summary>The advice that an effect keeps beside its cause is for a node that is gone.</summary>
    internal static ClusterProblem AddToEffect(ClusterProblem effect, ClusterProblem cause) =>
        effect.Type.KeepsAdvice ? effect.WithSlowCause(cause.Argument("cpu"), cause.Argument("clock")) : effect;

    /// <summary>The name of the first of the nodes that has the condition; null if none has.</summary>
    private static string? Find(ClusterState state, ManagersView view, string type, params NodeId[] nodes) =>
        nodes.Where(node => ListConditions(state, view, node).Any(condition => condition.Type == type))
            .Select(node => VolumeReasons.Hostname(state, node)).FirstOrDefault();

    private static IReadOnlyList<NodeCondition> ListConditions(ClusterState state, ManagersView view, NodeId node) =>
        node == view.Self ? view.OwnConditions : state.Nodes.GetValueOrDefault(node)?.Status.Conditions ?? [];
}
