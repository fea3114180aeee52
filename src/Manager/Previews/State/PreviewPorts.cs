using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Previews;

namespace Orchestrator.Manager.Previews.State;

/// <summary>Gives the <see cref="PreviewPortRules"/> the cluster's nodes, routes and published ports.</summary>
internal static class PreviewPorts
{
    /// <param name="state">It has all services of the preview.</param>
    internal static IEnumerable<Problem> Check(ClusterState state, string stack, ServiceSpec spec) =>
        new PreviewPortRules(ListDropped(state, stack), host => IsNode(state, host) && !IsAlias(state, stack, host)).Check(spec);

    /// <summary>
    /// The ports of <c>shop_db</c> count if the preview has a <c>db</c> too. Any other service is an outside one for production and preview
    /// alike. It passes over all services.
    /// </summary>
    private static IEnumerable<DroppedPort> ListDropped(ClusterState state, string stack) =>
        from service in state.Services.Values
        let prefix = $"{StackNames.FromLabels(service.Spec.Labels)}_"
        where service.Spec.Name.StartsWith(prefix, StringComparison.Ordinal)
        let key = service.Spec.Name[prefix.Length..]
        where state.ServiceIndex.Named($"{stack}_{key}") is not null
        from port in ServiceEndpoints.HeldPorts(service)
        select new DroppedPort(key, port, HasRoute: PreviewRules.ListHosts(service.Spec).Any());

    private static bool IsNode(ClusterState state, string host) => state.RouteIndex.ByHost.ContainsKey(host)
        || state.Nodes.Values.SelectMany(ListAddresses).Concat(state.Swarm?.Spec.Floating?.Addresses ?? [])
            .Contains(host, StringComparer.OrdinalIgnoreCase);

    private static IEnumerable<string?> ListAddresses(Node node) =>
        [node.Status.Addr, node.BoundAddr, node.DataPathAddr, node.Description?.Hostname, .. PublicAddresses.List(node)];

    private static bool IsAlias(ClusterState state, string stack, string host) => state.ServiceIndex.InStack(stack)
        .SelectMany(service => service.Spec.TaskTemplate.Networks).SelectMany(network => network.Aliases)
        .Contains(host, StringComparer.OrdinalIgnoreCase);
}
