using System.Net;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Compares a name's addresses with the nodes'.</summary>
/// <remarks>
/// The finding explains a failure and never prevents an order. A site behind NAT or a load balancer has an address that no node has, and
/// the leader's resolver may not know a name that the authority's knows.
/// </remarks>
internal static class HostAddressPlan
{
    private const int MaxAddresses = 16;
    private const int MaxAddressesShown = 3;

    /// <summary>It passes over all nodes, once for each order.</summary>
    internal static AddressFinding Judge(ClusterState state, string host, IEnumerable<IPAddress> resolved)
    {
        var addresses = resolved.Distinct().OrderBy(address => address.ToString(), StringComparer.Ordinal).Take(MaxAddresses).ToList();
        if (addresses.Count == 0)
            return new("", $"{host} has no address in DNS");
        var proxy = state.RouteIndex.Config;
        var nodes = state.Nodes.Values.SelectMany(AddressesOf, (node, address) => (node, address)).ToLookup(n => n.address, n => n.node);
        var balancers = proxy.TrustedProxies.Concat(proxy.ProxyProtocolFrom).ToList();
        var direct = addresses.FindAll(address => !balancers.Exists(range => Contains(range, address)));
        var foreign = direct.FindAll(address => !nodes.Contains(address));
        var shown = string.Join(" and ", foreign.Take(MaxAddressesShown));
        var problem = foreign.Count > 0
            ? $"{host} points to {shown}, which {(foreign.Count == 1 ? "is no node" : "are no nodes")}"
            : direct.Select(address => FindProblem(state, nodes[address]) is { } reason ? $"{host} points to {address}, {reason}" : null)
                .FirstOrDefault(found => found is not null);
        return new(string.Join(' ', addresses), problem);
    }

    /// <param name="nodes">The nodes that have one address. A host that has joined twice leaves a node that is down.</param>
    private static string? FindProblem(ClusterState state, IEnumerable<Node> nodes)
    {
        var node = nodes.MinBy(one => one.Status.State == NodeState.Down)!;
        var name = ControlCharacters.Escape(node.Description?.Hostname ?? node.Id.Value);
        return node.Status.State == NodeState.Down ? $"and node {name} is down"
            : !ProxyNodes.Includes(state, node) ? $"and node {name} runs no proxy"
            : state.RouteIndex.Config.HttpPort is { } port and not 80 ? $"where the proxy has port {port} instead of 80"
            : null;
    }

    private static IEnumerable<IPAddress> AddressesOf(Node node) =>
        new[] { node.Status.Addr, node.ManagerStatus?.Addr }.Concat(PublicAddresses.List(node))
            .Select(text => AddressText.TryReadEndPoint(text, out var endpoint) ? endpoint.Address : null).OfType<IPAddress>();

    private static bool Contains(string range, IPAddress address) =>
        AddressText.TryReadRange(range, out var network) && network.Contains(address);
}
