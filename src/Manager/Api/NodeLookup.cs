using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Finds the few nodes that a reader needs without a pass over all nodes or tasks.</summary>
public static class NodeLookup
{
    /// <summary>The nodes whose role as a manager is in effect.</summary>
    public static IEnumerable<Node> Managers(ClusterState state) => state.NodeIndex.Managers.Values.Where(n => n.ManagerStatus is not null);

    public static IEnumerable<Node> WithConditions(ClusterState state) => state.NodeIndex.WithConditions.Values;

    /// <summary>The nodes on which a task has or had a container.</summary>
    public static IEnumerable<Node> WithContainers(ClusterState state) =>
        state.Nodes.Values.Where(node => state.Tasks.OnNode(node.Id).Any(t => t.Status.ContainerStatus is not null));
}
