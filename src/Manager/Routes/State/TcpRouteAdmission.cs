using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Keeps TCP routes and the nodes that lack them out of one cluster. Traefik's labels wait for the last upgrade instead.</summary>
internal static class TcpRouteAdmission
{
    internal static IReadOnlyList<Problem> Check(ClusterState state, ServiceSpec spec) =>
        state.NodeIndex.Outdated.Count > 0 && RouteLabels.Effective(spec, null).Routes.Any(route => route?.IsTcp() == true)
            ? ClusterCapabilities.TcpRoutes.Check(
                state.NodeIndex.Outdated.Values.Where(node => node.Description is not null), RouteChecks.RoutesMember)
            : [];

    /// <summary>Null if the node may join.</summary>
    internal static string? RefuseNode(ClusterState state, Node node) =>
        state.RouteIndex.HasTcpRoutes && ClusterCapabilities.TcpRoutes.Check([node]) is [var problem] ? problem.Message : null;
}
