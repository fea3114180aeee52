using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Finds the proxies' ports that other programs hold, or that firewalls deny.</summary>
internal static class ProxyPorts
{
    /// <summary>The ports that no proxy of a ready node can open. It passes over the nodes only if one has such a condition.</summary>
    internal static List<int> ListClosed(ClusterState state)
    {
        var troubled = state.NodeIndex.WithConditions.Values.Where(node => IsReadyProxy(state, node)).ToList();
        return troubled.Count == 0 ? [] :
        [
            .. from port in state.RouteIndex.Config.ListPorts().Concat(state.RouteIndex.TcpPorts)
               let subject = ProxySubjects.ForPort(state.RouteIndex.Config, port)
               where troubled.Exists(node => Lacks(node, subject))
               where state.Nodes.Values.All(node => !IsReadyProxy(state, node) || Lacks(node, subject))
               select port,
        ];
    }

    /// <summary>The ready nodes with a proxy, by the ports that their firewalls deny to all clients.</summary>
    internal static ILookup<int, Node> ListDenying(ClusterState state, List<Node> proxies) => (
        from port in state.RouteIndex.Config.ListPorts().Concat(state.RouteIndex.TcpPorts).Distinct()
        from node in proxies
        where node.Status.State == NodeState.Ready && Denies(node, port)
        select (port, node)).ToLookup(one => one.port, one => one.node);

    /// <summary>The port of the route's URL.</summary>
    internal static int FindPort(ProxyConfig config, HttpRoute route) =>
        route.Schemes == RouteSchemes.Http ? config.HttpPort ?? ProxyConfig.DefaultHttpPort : config.FindTlsPort(route);

    /// <summary>Whether no visitor reaches the route.</summary>
    internal static bool Block(ProxyConfig config, HttpRoute route, List<int> closed)
    {
        var hasHttp = route.Schemes != RouteSchemes.Https && !closed.Contains(config.HttpPort ?? ProxyConfig.DefaultHttpPort);
        var hasHttps = route.Schemes != RouteSchemes.Http && !closed.Contains(config.FindTlsPort(route));
        return !hasHttp && !hasHttps;
    }

    private static bool IsReadyProxy(ClusterState state, Node node) =>
        node.Status.State == NodeState.Ready && ProxyNodes.Includes(state, node);

    private static bool Denies(Node node, int port) => (node.Description?.DeniedPorts ?? []).Any(denied =>
        denied is { Protocol: "tcp", HasExceptions: false, IsForwarded: false } && port >= denied.First && port <= denied.Last);

    private static bool Lacks(Node node, string subject) =>
        node.Status.Conditions.Any(condition => condition.Type == ConditionTypes.ProxyFailing && condition.Subject == subject);
}
