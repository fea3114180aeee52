using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Manager.State.Networking;

/// <summary>
/// Decides which nodes can have the cluster's encrypted networks: those whose kernel can encrypt, and the only node of a cluster, which has
/// no tunnels.
/// </summary>
internal static class EncryptedNetworks
{
    internal static bool CanHave(ClusterState state, Node node, Network network) =>
        !NetworkEncryption.IsOn(network.Options) || state.Nodes.Count == 1 || KeyOf(node) is not null;

    /// <summary>Null if the node cannot encrypt. IPsec runs between the nodes' numbers, so these have to be their addresses.</summary>
    internal static string? KeyOf(Node node) => HasIpsecAddress(node) ? node.Description?.TunnelKey : null;

    internal static bool HasIpsecAddress(Node node) => node.Number is null && node.Description?.IsBehindNat != true;

    /// <summary>Returns the reason why a container of the node cannot be attached to the network; null: it can.</summary>
    internal static string? Refuse(ClusterState state, NodeId id, Network network) =>
        state.Nodes.TryGetValue(id, out var node) && !CanHave(state, node, network)
            ? HasIpsecAddress(node)
                ? $"network {network.Name} is encrypted, and the kernel of node {node.Description?.Hostname} has no IPsec"
                : $"network {network.Name} is encrypted, and the address of node {node.Description?.Hostname} is translated, shared or IPv6"
            : null;
}
