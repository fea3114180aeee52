using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary>Decides whether a node's reboot is over.</summary>
internal static class RebootReturnPlan
{
    /// <summary>The leader begins to move replicas back 10 s after a node's return.</summary>
    private static readonly TimeSpan RebalanceDelay = TimeSpan.FromSeconds(10);

    /// <summary>The leader stores the id from the node's session, so a new one also proves that the node has reached it.</summary>
    internal static bool HasRebooted(Node before, Node now) => now.Description?.Boot is { } boot && boot.Id != before.Description?.Boot?.Id;

    /// <param name="sinceBoot">The time since the node has reported its new boot.</param>
    internal static List<string> ListMissing(
        NodeObservation before, NodeObservation now, RestartState cluster, Workload work, TimeSpan sinceBoot)
    {
        // Its tasks may have gone to other nodes, so they are counted by service. The reboot may have started another release.
        var own = NodeReturnPlan.FindMissing(before with { Tasks = [] }, now, now.Node.Description?.Engine.EngineVersion);
        var missing = WorkloadPlan.ListShortfalls(cluster, work).Select(lack => lack.Text).Prepend(own).OfType<string>().ToList();
        var mayGetReplicas = cluster.Nodes.Count > 1 && now.Node.Spec.Availability == NodeAvailability.Active && sinceBoot < RebalanceDelay;
        if (missing.Count == 0 && (work.IsRebalancing || mayGetReplicas))
            missing.Add("replicas are moving back");
        return missing;
    }
}
