using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Model;

/// <summary>A node's function in the cluster: a worker only runs tasks, and a manager also takes part in Raft.</summary>
[JsonNames]
public enum NodeRole
{
    [JsonStringEnumMemberName("worker")] Worker,
    [JsonStringEnumMemberName("manager")] Manager,
}

/// <summary>The operator's setting for whether a node takes new tasks, only keeps its tasks, or has them moved away.</summary>
[JsonNames]
public enum NodeAvailability
{
    [JsonStringEnumMemberName("active")] Active,
    [JsonStringEnumMemberName("pause")] Pause,
    [JsonStringEnumMemberName("drain")] Drain,
}

/// <summary>A node's liveness, as the leader judges it from the node's session and heartbeats.</summary>
[JsonNames]
public enum NodeState
{
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("down")] Down,
    [JsonStringEnumMemberName("ready")] Ready,
    [JsonStringEnumMemberName("disconnected")] Disconnected,
}

/// <summary>A manager's connectivity as a Raft member, shown in its <c>ManagerStatus</c>.</summary>
[JsonNames]
public enum Reachability
{
    [JsonStringEnumMemberName("unknown")] Unknown,
    [JsonStringEnumMemberName("unreachable")] Unreachable,
    [JsonStringEnumMemberName("reachable")] Reachable,
}

/// <summary>A manager's state in the gossip between the managers.</summary>
[JsonNames]
public enum MemberState
{
    [JsonStringEnumMemberName("reachable")] Reachable,

    /// <summary>At least one manager no longer hears from it.</summary>
    [JsonStringEnumMemberName("unreachable")] Unreachable,

    /// <summary>It has announced that it is leaving: it stops, is upgraded, or leaves the cluster for good.</summary>
    [JsonStringEnumMemberName("leaving")] Leaving,
}

/// <summary>A host that belongs to the cluster.</summary>
public sealed record Node
{
    [JsonPropertyName("ID")] public required NodeId Id { get; init; }
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);
    public DateTimeOffset CreatedAt { get; init; }
    public DateTimeOffset UpdatedAt { get; init; }
    public NodeSpec Spec { get => field ?? new(); init; } = new();
    public NodeDescription? Description { get; init; }
    public NodeStatus Status { get => field ?? new(); init; } = new();
    public ManagerStatus? ManagerStatus { get; init; }

    /// <summary>
    /// The address at which other nodes reach this one, <c>host:port</c>; null until the node has reported it. Not in Docker's API.
    /// </summary>
    public string? ClusterAddr { get; init; }

    /// <summary>The node's address inside WireGuard; null until the cluster's encryption has reached it. Not in Docker's API.</summary>
    public string? WireGuardAddr { get; init; }

    /// <summary>
    /// The host's own address, if a router translates the advertised one to it; null without NAT. Not in Docker's API.
    /// </summary>
    public string? BoundAddr { get; init; }

    /// <summary>
    /// The number that names the node inside the tunnels, written as an IPv4 address; null: its data address is its number. Not in Docker's
    /// API.
    /// </summary>
    public string? Number { get; init; }

    /// <summary>
    /// The address of the node's tunnels, if its operator set one (<c>--data-path-addr</c>); null: <see cref="NodeStatus.Addr"/>.
    /// </summary>
    public string? DataPathAddr { get; init; }
}

/// <summary>The settings of a node that an operator chooses, and the request of <c>POST /nodes/{id}/update</c>.</summary>
public sealed record NodeSpec
{
    public string? Name { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public NodeRole Role { get; init; }
    public NodeAvailability Availability { get; init; }
}

/// <summary>
/// Body of <c>POST /nodes/{id}/update</c>. Without a role or an availability the node keeps its own, so that a request for one does not
/// change the other.
/// </summary>
public sealed record NodeUpdateRequest
{
    public string? Name { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public NodeRole? Role { get; init; }
    public NodeAvailability? Availability { get; init; }
}

/// <summary>The description that a host reports when its agent opens a session.</summary>
public sealed record NodeDescription
{
    public string Hostname { get => field ?? ""; init; } = "";
    public Platform Platform { get => field ?? new(); init; } = new();
    public ResourceAmounts Resources { get => field ?? new(); init; } = new();
    public EngineDescription Engine { get => field ?? new(); init; } = new();

    /// <summary>
    /// The issuer of the node's certificate, and the roots that the node trusts. The node reports them over a connection that it made with
    /// that certificate.
    /// </summary>
    [JsonPropertyName("TLSInfo")] public TlsInfo? TlsInfo { get; init; }

    /// <summary>
    /// The address ranges that the host itself uses, which the cluster's networks have to avoid. Not in Docker's API.
    /// </summary>
    public IReadOnlyList<UsedRange> UsedRanges { get; init => field = value ?? []; } = [];

    /// <summary>The addresses of the host's own links, at which other nodes' containers may reach it. Not in Docker's API.</summary>
    public IReadOnlyList<string> HostAddresses { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The host's public key for encrypted tunnels, base64; null: the host has no encrypted tunnels. Not in Docker's API.
    /// </summary>
    public string? TunnelKey { get; init; }

    /// <summary>Null while the cluster does not encrypt the traffic between its nodes. Not in Docker's API.</summary>
    public NodeWireGuard? WireGuard { get; init; }

    /// <summary>Those that the node holds, or is a standby for. Not in Docker's API.</summary>
    public IReadOnlyList<Networking.NodeFloatingAddress> FloatingAddresses { get; init => field = value ?? []; } = [];

    /// <summary>True if the node's keepalived has wrong checksums in version 3 of VRRP; else null. Not in Docker's API.</summary>
    public bool? NeedsVrrp2 { get; init; }

    /// <summary>The ports that the node's firewall denies at the node's address; null: none. Not in Docker's API.</summary>
    public IReadOnlyList<Networking.DeniedPorts>? DeniedPorts { get; init; }

    /// <summary>The daemon's setting <c>ip</c>: the address of ports that name none; null: all. Not in Docker's API.</summary>
    public string? PublishAddress { get; init; }

    /// <summary>True if other nodes cannot connect to the node's address, as behind NAT; else null. Not in Docker's API.</summary>
    [JsonPropertyName("CallsOut")] public bool? IsBehindNat { get; init; }

    /// <summary>True if the host can mount a shared folder; else null. Not in Docker's API.</summary>
    [JsonPropertyName("GlusterFS")] public bool? HasGlusterFs { get; init; }

    /// <summary>True if the host can mount a shared folder, but cannot serve one; else null. Not in Docker's API.</summary>
    public bool? LacksGlusterServer { get; init; }

    /// <summary>Null: it has none. The API leaves it out, because deployers can read nodes.</summary>
    public Volumes.NodeVolumes? Volumes { get; init; }

    /// <summary>
    /// The largest packet that the host's tunnels carry on the narrowest of its paths; null without peers. Not in Docker's API.
    /// </summary>
    [JsonPropertyName("TunnelMTU")] public int? TunnelMtu { get; init; }

    /// <summary>
    /// The most memory that the daemon's heap may take, if its cgroup allows it less than the machine has. Tasks run in other cgroups, so
    /// it does not limit <see cref="Resources"/>. Not in Docker's API.
    /// </summary>
    public long? HeapLimitBytes { get; init; }

    /// <summary>Not in Docker's API.</summary>
    public NodeBoot? Boot { get; init; }

    /// <summary>The CSI plugins that can mount cluster volumes on the host.</summary>
    [JsonPropertyName("CSIInfo")] public IReadOnlyList<NodeCsiInfo> CsiInfo { get; init => field = value ?? []; } = [];

    /// <summary>Whether a published port may be closed at the node's address.</summary>
    public bool RestrictsPorts() => DeniedPorts is [_, ..] || PublishAddress is not null;
}

/// <summary>An operating system and CPU architecture, which a node has or a task's placement requires.</summary>
public sealed record Platform
{
    public string Architecture { get => field ?? ""; init; } = "";
    [JsonPropertyName("OS")] public string Os { get => field ?? ""; init; } = "";
}

/// <summary>The part of a node's description that gives its daemon's version, labels and plugins.</summary>
public sealed record EngineDescription
{
    public string EngineVersion { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public IReadOnlyList<PluginDescription> Plugins { get; init => field = value ?? []; } = [];
}

/// <summary>A driver that a node has, by type and name, as part of its <c>EngineDescription</c>.</summary>
public sealed record PluginDescription
{
    /// <summary>The type of a driver for volumes.</summary>
    public const string Volume = "Volume";

    public string Type { get => field ?? ""; init; } = "";
    public string Name { get => field ?? ""; init; } = "";
}

/// <summary>The observed part of a node: its liveness, its address and the faults that it reports.</summary>
public sealed record NodeStatus
{
    public NodeState State { get; init; }
    public string? Message { get; init; }
    public string? Addr { get; init; }

    /// <summary>
    /// The time of the node's last heartbeat, if the node is down because its heartbeats stopped: it may come back with its tasks. Null for
    /// a node that has left the cluster. Not in Docker's API.
    /// </summary>
    public DateTimeOffset? SilentSince { get; init; }

    /// <summary>The latest <see cref="SilentSince"/>, which stays when the node is back. Not in Docker's API.</summary>
    public DateTimeOffset? LastSilentSince { get; init; }

    /// <summary>The time at which the node announced its shutdown; null once it has started again. Not in Docker's API.</summary>
    public DateTimeOffset? ShutdownAt { get; init; }

    /// <summary>Null unless the node takes part in a planned stop. Not in Docker's API.</summary>
    public PlannedStop? Stop { get; init; }

    /// <summary>Null if the node has never returned from a shutdown. Not in Docker's API.</summary>
    public ShutdownPeriod? LastShutdown { get; init; }

    /// <summary>The time from which the data root has taken no writes, by the node's clock; null: it does. Not in Docker's API.</summary>
    public DateTimeOffset? DataRootFailedAt { get; init; }

    /// <summary>The same for the disk of the volumes, which is usually that of the data root.</summary>
    public DateTimeOffset? VolumeDiskFailedAt { get; init; }

    /// <summary>The faults that the node reported last. Not in Docker's API.</summary>
    public IReadOnlyList<NodeCondition> Conditions { get; init => field = value ?? []; } = [];
}

/// <summary>The part of a node that only a manager has: its address, reachability and leadership in Raft.</summary>
public sealed record ManagerStatus
{
    public bool Leader { get; init; }
    public Reachability Reachability { get; init; }
    public string Addr { get => field ?? ""; init; } = "";

    /// <summary>
    /// The manager's number in Raft; it gets a new one whenever it begins with an empty journal. The API never shows it. Null: not reported
    /// yet, or derived from the node's id.
    /// </summary>
    public ulong? Member { get; init; }

    /// <summary>
    /// This manager's gossip status, as the responding manager sees it. Not in Docker's API. Null: there is no gossip about it yet, or
    /// there is no other manager.
    /// </summary>
    [JsonPropertyName("Seen")]
    public GossipStatus? GossipStatus { get; init; }
}

/// <summary>A manager's status in the gossip, as the responding manager sees it.</summary>
public sealed record GossipStatus
{
    public MemberState State { get; init; }

    /// <summary>The start of this state, by the clock of the responding manager.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The release that it runs now.</summary>
    public string Release { get => field ?? ""; init; } = "";
}
