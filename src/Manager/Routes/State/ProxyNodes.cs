using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Decides which nodes run a proxy. A drained node does, just as it keeps its published ports.</summary>
internal static class ProxyNodes
{
    /// <summary>Passes over all nodes. Those that are down are included: a proxy serves without its daemon.</summary>
    internal static IEnumerable<Node> List(ClusterState state) => state.Nodes.Values.Where(node => Includes(state, node));

    internal static bool Includes(ClusterState state, Node? node) =>
        !state.RouteIndex.IsEmpty && node is not null && HasLabel(state.RouteIndex.Config, node);

    /// <summary>Labels of the engine do not count: a node sets those itself, and a proxy gets the keys of all certificates.</summary>
    internal static bool HasLabel(ProxyConfig config, Node node) => config.NodeLabel?.Split('=', 2) switch
    {
        [var key, var value] => node.Spec.Labels.GetValueOrDefault(key) == value,
        [{ Length: > 0 } key] => node.Spec.Labels.ContainsKey(key),
        _ => true,
    };
}
