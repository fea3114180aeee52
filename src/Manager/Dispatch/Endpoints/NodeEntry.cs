using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>The properties of a node that other nodes' tables depend on. The default stands for a node that is not a member.</summary>
/// <param name="Address">The node's number; null if it has no tunnels.</param>
/// <param name="Key">Its public key for encrypted tunnels; null if it cannot encrypt.</param>
internal readonly record struct NodeLocation(NodeState? State, string? Address, string? Key)
{
    /// <summary>Null if the node's number is its data address.</summary>
    internal PeerPath? Path { get; init; }

    /// <summary>Other nodes reach the node's cluster port only inside WireGuard.</summary>
    internal bool IsBehindNat => Path?.WireGuard?.CallsOut == true;

    internal bool IsUp => State is not (null or NodeState.Down);

    /// <summary>The node is down because its heartbeats have stopped. Its containers may still run.</summary>
    internal bool IsSilent { get; private init; }

    /// <summary>The node may send clients to tasks on other nodes.</summary>
    internal bool IsConnected => State == NodeState.Ready && Address is not null;

    internal static NodeLocation From(Node? node) => node is null
        ? default
        : new NodeLocation(node.Status.State, TunnelAddress.From(node), EncryptedNetworks.KeyOf(node))
        {
            Path = TunnelAddress.PathOf(node),
            IsSilent = node.Status is { State: NodeState.Down, SilentSince: not null },
        }.With(WireGuardNodes.PathOf(node));

    private NodeLocation With(WireGuardPath? wireGuard) => wireGuard is null || Address is null
        ? this
        : this with { Path = (Path ?? new(Address, Address)) with { WireGuard = wireGuard } };
}

/// <summary>The dispatch loop's record of a node, with or without a session.</summary>
internal sealed class NodeEntry(NodeId id)
{
    internal NodeId Id { get; } = id;

    internal uint Hash { get; } = HashRange.Hash(id.Value);

    internal NodeLocation Location { get; set; }

    /// <summary>The number of the node's assigned tasks and manually attached containers on each network.</summary>
    internal Dictionary<NetworkId, int> Networks { get; } = [];

    /// <summary>Null while the node has no session.</summary>
    internal NodeFeed? Feed { get; set; }

    internal void Mark(FeedParts parts) => Feed?.Mark(parts);
}
