using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>The peers, networks and endpoints that a node needs to reach tasks on other nodes.</summary>
/// <remarks>A node is named by its number, 32 bits written as an IPv4 address. Without a path, that is also its data address.</remarks>
public sealed record OverlayTable
{
    /// <summary>The node's own number. Empty: other nodes cannot reach any address of it, so it has no tunnels.</summary>
    public string Address { get => field ?? ""; init; } = "";

    /// <summary>The node's own path; null: its number is its data address.</summary>
    public PeerPath? Path { get; init; }

    /// <summary>Null while the nodes have no WireGuard links.</summary>
    public WireGuardTable? WireGuard { get; init; }

    /// <summary>The UDP port of every node's tunnels.</summary>
    public required int Port { get; init; }

    /// <summary>The largest packet that every path between the nodes carries; null: each node follows its own link.</summary>
    public int? Mtu { get; init; }

    /// <summary>The numbers of the nodes that this one exchanges packets with. Only these may send into the tunnels.</summary>
    public IReadOnlyList<string> Peers { get; init => field = value ?? []; } = [];

    /// <summary>The paths of the peers whose number is not their data address.</summary>
    public IReadOnlyList<PeerPath> Paths { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Those of the peers whose tunnels the node checks: a few that are ready and answer probes.
    /// </summary>
    public IReadOnlyList<string> Probed { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The public keys of the other nodes, if the node has an encrypted network.
    /// </summary>
    public IReadOnlyList<PeerKey> Keys { get; init => field = value ?? []; } = [];

    /// <summary>The tunnel ids of the node's networks.</summary>
    public IReadOnlyList<OverlayNetwork> Networks { get; init => field = value ?? []; } = [];

    /// <summary>Tasks on other nodes that are on this node's networks or behind a published port.</summary>
    public IReadOnlyList<RemoteEndpoint> Endpoints { get; init => field = value ?? []; } = [];
}

/// <summary>A network for which a node keeps a VXLAN tunnel, as an entry of its <c>OverlayTable</c>.</summary>
/// <param name="Vxlan">The network's VXLAN identifier (RFC 7348), the same on every node.</param>
public sealed record OverlayNetwork([property: JsonPropertyName("NetworkID")] NetworkId NetworkId, int Vxlan)
{
    /// <summary>Whether the network's packets are encrypted between nodes.</summary>
    public bool Encrypted { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasIpv6 { get; init; }

    /// <summary>See <see cref="Model.Networking.NetworkSwitch.Routed"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Routed { get; init; }

    /// <summary>See <see cref="Model.Networking.NetworkSwitch.Multicast"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Multicast { get; init; }

    /// <summary>Broadcast and multicast reach all hosts, but unlike with <see cref="Multicast"/> each host responds to ARP.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Floods { get; init; }
}

/// <summary>The addresses at which a node's tunnels end, as an entry of an <c>OverlayTable</c>.</summary>
/// <param name="Peer">The node's number.</param>
/// <param name="Endpoint">The data address that the node advertises, of either family.</param>
public sealed record PeerPath(string Peer, string Endpoint)
{
    /// <summary>Null while the node has no address inside WireGuard.</summary>
    public WireGuardPath? WireGuard { get; init; }

    /// <summary>The address of the node's host that a router translates to <see cref="Endpoint"/>; null without NAT.</summary>
    public string? Bound { get; init; }
}

/// <summary>Another node's key for encrypted overlay traffic, as an entry of an <c>OverlayTable</c>.</summary>
/// <param name="Peer">The node's number.</param>
/// <param name="Key">See <see cref="NodeDescription.TunnelKey"/>.</param>
public sealed record PeerKey(string Peer, string Key);

/// <summary>A task's address on an overlay network and the node that hosts it, as an entry of an <c>OverlayTable</c>.</summary>
/// <param name="NetworkId">The network that the address belongs to.</param>
/// <param name="Address">The task's address.</param>
/// <param name="Peer">The number of the task's node.</param>
public sealed record RemoteEndpoint([property: JsonPropertyName("NetworkID")] NetworkId NetworkId, string Address, string Peer)
{
    /// <summary>For an IPv6 address: the IPv4 address of the same interface, from which its MAC follows. Null if it has none.</summary>
    public string? Ipv4 { get; init; }

    /// <summary>The route's key in a <see cref="TableDigest"/>.</summary>
    public string Key() => Key(Address, Ipv4);

    public static string Key(string address, string? ipv4) => ipv4 is null ? address : $"{address} {ipv4}";
}

/// <summary>An address of a task that was lost with its node, and so cannot close its connections.</summary>
public sealed record LostEndpoint([property: JsonPropertyName("TaskID")] TaskId TaskId, RemoteEndpoint Endpoint)
{
    /// <summary>The tables still lead the address to this task, so no other task has had it since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsListed { get; init; }
}
