using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Networking;

/// <summary>Decides the nodes' addresses inside WireGuard, and how nodes that can only call out are connected.</summary>
public static class WireGuardNodes
{
    /// <summary>The lowest free address. This pass over all nodes happens once in a node's membership.</summary>
    internal static string FreeAddress(IEnumerable<Node> nodes)
    {
        var taken = nodes.Select(node => node.WireGuardAddr).OfType<string>().ToHashSet(StringComparer.Ordinal);
        return Enumerable.Range(1, taken.Count + 1)
            .Select(n => string.Create(CultureInfo.InvariantCulture, $"241.{n >> 16}.{(n >> 8) & 255}.{n & 255}"))
            .First(address => !taken.Contains(address));
    }

    internal static bool HasLeft(Node node) => node.Status is { State: NodeState.Down, SilentSince: null };

    /// <summary>Null if the node takes no part in the encryption. The keys of a node that has left are no longer accepted.</summary>
    internal static WireGuardPath? PathOf(Node node) =>
        node is { WireGuardAddr: { } inner, Description: { WireGuard: { } own } about } && !HasLeft(node)
            ? new(inner)
            {
                Current = own.Current, Next = own.Next, CallsOut = about.IsBehindNat == true, IsDown = node.Status.State == NodeState.Down,
            }
            : null;

    internal static WireGuardTable? TableFor(ClusterState state, NodeId id) =>
        state.Swarm?.WireGuard is not { HasLinks: true } status ? null
        : state.Nodes.GetValueOrDefault(id) is { Description.IsBehindNat: true } node
            ? new(status) { Relay = Relay(state), ClusterPort = ClusterPort(node) }
            : new(status);

    /// <summary>
    /// The address inside WireGuard of the node that forwards between nodes that can only call out. It is a manager, because every node can
    /// connect to the managers.
    /// </summary>
    internal static string? Relay(ClusterState state) => state.Swarm?.WireGuard is not { HasLinks: true } ? null
        : state.NodeIndex.Managers.Values
            .Where(node => node.Status.State == NodeState.Ready)
            .Where(node => node.Description is { IsBehindNat: not true, WireGuard.Implementation: not null })
            .MinBy(node => node.Id)?.WireGuardAddr;

    /// <summary>The address at which other nodes connect to the node's cluster port, <c>host:port</c>; null if it is not known.</summary>
    public static string? DialAddress(Node? node) =>
        node is { Description: { IsBehindNat: true, WireGuard: not null }, WireGuardAddr: { } inner } && ClusterPort(node) is { } port
            ? string.Create(CultureInfo.InvariantCulture, $"{inner}:{port}")
            : node?.ClusterAddr is { Length: > 0 } address ? address : node?.ManagerStatus?.Addr;

    private static int? ClusterPort(Node node) =>
        node.ClusterAddr is { } address && AddressText.TryReadEndPoint(address, out var endpoint) ? endpoint.Port : null;
}
