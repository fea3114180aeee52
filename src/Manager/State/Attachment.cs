using System.Text.Json.Serialization;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State;

/// <summary>
/// A container that was manually attached to one of the cluster's networks (<c>run --network</c>, <c>network connect</c>).
/// </summary>
/// <param name="NodeId">The container's node. While a node is silent, its containers keep their addresses.</param>
/// <param name="Container">As its node last described it.</param>
/// <param name="Given">Its address, or why it has none. Both are missing until the next turn of the control loop.</param>
public sealed record Attachment(NodeId NodeId, AttachedContainer Container, AttachedAddress Given)
{
    internal static AttachedAddress Waits { get; } = new();

    [JsonIgnore] internal string Key => KeyOf(NodeId, Container);

    [JsonIgnore] internal bool IsWaiting => !HasAddress && Given.Problem is null;

    [JsonIgnore] internal bool HasAddress => Given is not { Address: "", Address6: null };

    /// <summary>Contains the node's id, because two hosts that were cloned from one disk image have containers with the same ids.</summary>
    internal static string KeyOf(NodeId node, AttachedContainer container) => $"{node}/{container.ContainerId}/{container.NetworkId}";

    /// <summary>Returns the reason why containers cannot be attached to the network manually; null if they can.</summary>
    /// <param name="hasPermit">The container is a one-off command of a service on the network.</param>
    internal static string? Refuse(ClusterState state, Network network, bool hasPermit) =>
        network.Ingress ? $"Could not attach to network {network.Name}: it carries the cluster's published ports, and only tasks can use it"
        : network.ConfigFrom is not null ? $"Could not attach to network {network.Name}: it has each node's own settings, so only tasks can use it"
        : network.Attachable || hasPermit || ComposeNetworks.Contains(state, network) ? null
        : $"Could not attach to network {network.Name}: not manually attachable: create it with --attachable, or with \"attachable: true\" in the stack file";

    /// <summary>The container and its host, for messages.</summary>
    internal string Describe(IReadOnlyDictionary<NodeId, Node> nodes) =>
        $"container {Container.Name} on node {(nodes.GetValueOrDefault(NodeId)?.Description?.Hostname is { Length: > 0 } host ? host : NodeId.Value)}";
}
