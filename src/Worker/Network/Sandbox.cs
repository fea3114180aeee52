using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json.Serialization;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Worker.Network;

/// <summary>Describes the network namespace that a container needs.</summary>
public sealed record SandboxRequest
{
    /// <summary>The container's id.</summary>
    public required string Id { get; init; }

    public required string Hostname { get; init; }

    /// <summary>The container's name, for messages.</summary>
    public string Name { get => field ?? Hostname; init; }

    /// <summary>In the order of the interfaces <c>eth0</c>, <c>eth1</c>…; empty: only loopback (<c>--network none</c>).</summary>
    public ImmutableArray<EndpointRequest> Endpoints { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Upstream resolvers instead of the host's.</summary>
    public ImmutableArray<string> DnsServers { get => field.IsDefault ? [] : field; init; } = [];

    public ImmutableArray<string> DnsSearch { get => field.IsDefault ? [] : field; init; } = [];

    public ImmutableArray<string> DnsOptions { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The user namespace that owns the network namespace; null: the host's own.</summary>
    public string? OwnerPath { get; init; }

    /// <summary>Ports of the host published to this container alone (<c>-p</c>, host mode).</summary>
    public ImmutableArray<PortRequest> HostPorts { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>
    /// The container belongs to a task. It may run on any host, so a port on an address that this host does not have is published when the
    /// host gets the address. For other containers such a port is an error.
    /// </summary>
    [JsonPropertyName("mayLackAddresses")]
    public bool IsTask { get; init; }

    /// <summary>The stack whose names it finds before those of others; null: none.</summary>
    public string? Stack { get; init; }

    /// <summary>The id of the task's service; null: none, or an earlier release has started the container.</summary>
    public string? Service { get; init; }

    /// <summary>The container belongs to a preview or its build. On the nodes it reaches only routes, and ports that allow it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPreview { get; init; }

    /// <summary>The container must not reach a cloud's metadata service, whatever the rules of its stack are.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool ClosesMetadata { get; init; }

    public ImmutableArray<OwnName> OwnNames { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The containers whose ports it may reach also where their network separates containers.</summary>
    public ImmutableArray<LinkTarget> LinkTargets { get => field.IsDefault ? [] : field; init; } = [];
}

/// <summary>A container that another one is linked to, with its exposed ports.</summary>
/// <param name="Network">The name of the network on which the link holds.</param>
public sealed record LinkTarget(string Id, string Network, ImmutableArray<ContainerPort> Ports);

/// <summary>One attachment of a container to a network.</summary>
public sealed record EndpointRequest
{
    public required string NetworkId { get; init; }

    /// <summary>From the manager's allocator; null: the host allocates, if the network has an IPv4 subnet.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>The same for IPv6.</summary>
    public IPAddress? Address6 { get; init; }

    /// <summary>The container's sysctls switch IPv6 off, so it gets no IPv6 address.</summary>
    public bool SkipsIpv6 { get; init; }

    /// <summary>Names, besides those in the service table, by which other containers on the network find this endpoint.</summary>
    public ImmutableArray<string> Aliases { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Names that only this container can look up.</summary>
    public ImmutableArray<LinkName> Links { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Further addresses of the interface, in 169.254.0.0/16 or fe80::/10.</summary>
    public ImmutableArray<IPAddress> LinkLocal { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The endpoint only gives the container a default gateway. The user has not asked for it and does not see it.</summary>
    [JsonPropertyName("isOnlyWayOut")]
    public bool IsGatewayOnly { get; init; }

    /// <summary>Null: the network's prefix and a number.</summary>
    public string? InterfaceName { get; init; }

    /// <summary>Settings of the interface that <see cref="EndpointOptions.ReadSysctl"/> accepts.</summary>
    public ImmutableArray<string> Sysctls { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Options for the network's plugin.</summary>
    public IReadOnlyDictionary<string, string>? DriverOptions { get; init; }

    /// <summary>The endpoint's ID at plugins; null: it uses no plugin.</summary>
    public string? HoldId { get; init; }

    /// <summary>Null: derived from the address, so that other containers' ARP entries stay valid when the address is used again.</summary>
    public PhysicalAddress? Mac { get; init; }

    /// <summary>
    /// The endpoint with the highest priority has the default route; among equals, the network whose name comes first, as with Docker.
    /// Internal networks never have it.
    /// </summary>
    public int GatewayPriority { get; init; }
}

/// <summary>Another name for a name on the same network.</summary>
/// <param name="Name">A container's name or alias, which need not exist yet.</param>
public sealed record LinkName(string Name, string Alias);

/// <summary>A host port to publish.</summary>
/// <param name="HostIp">Null: every address of the host.</param>
/// <param name="HostPort">0: the host chooses.</param>
/// <param name="LastHostPort">If above <paramref name="HostPort"/>: the end of a range, of which any free port is accepted.</param>
public sealed record PortRequest(PortProtocol Protocol, IPAddress? HostIp, int HostPort, int ContainerPort, int LastHostPort = 0)
{
    /// <summary>The port that the host chose the last time. If it is free, the host chooses it again.</summary>
    public int Former { get; init; }

    /// <summary>See <see cref="BoundPort.Wildcard"/>.</summary>
    public IPAddress? Wildcard { get; init; }

    /// <summary>Whether the host chooses a port from a range.</summary>
    internal bool IsRange => LastHostPort > HostPort;
}

/// <summary>A transport port inside a container.</summary>
public readonly record struct ContainerPort(PortProtocol Protocol, int Port)
{
    /// <summary>As the Engine API writes it: <c>80/tcp</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Port}/{Protocol.ToString().ToLowerInvariant()}");
}

/// <summary>The state of a container's TCP clients.</summary>
public enum ClientActivity
{
    None,

    /// <summary>Clients are connected, and all their requests have been answered.</summary>
    Connected,

    /// <summary>At least one client waits for a response.</summary>
    Waiting,
}

/// <summary>A published host port with the number that the host has chosen.</summary>
public sealed record BoundPort(PortProtocol Protocol, IPAddress? HostIp, int HostPort, int ContainerPort)
{
    /// <summary><c>0.0.0.0</c> or <c>::</c>: every address, but of that family alone. Null: the port is not limited to a family.</summary>
    public IPAddress? Wildcard { get; init; }
}

/// <summary>A container's interface.</summary>
public sealed record EndpointInfo
{
    private const string DefaultPrefix = "eth";

    public required string NetworkId { get; init; }

    /// <summary>
    /// <c>eth0</c>, <c>eth1</c>…, or with the network's own prefix. The interfaces of a container are numbered in one sequence.
    /// </summary>
    public required string InterfaceName { get; init; }

    /// <summary>The number of an interface whose name the user has chosen; else null.</summary>
    public int? Number { get; init; }

    /// <summary>See <see cref="EndpointRequest.Sysctls"/>.</summary>
    public ImmutableArray<string> Sysctls { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The link has no end on the host.</summary>
    public bool IsMacvlan { get; init; }

    /// <summary>Its number, which is unique in the container.</summary>
    internal int Index =>
        Number ?? int.Parse(InterfaceName.AsSpan(InterfaceName.AsSpan().TrimEnd("0123456789").Length), CultureInfo.InvariantCulture);

    internal static string Name(int index, string? prefix = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{prefix ?? DefaultPrefix}{index}");

    /// <summary>Null: the network has only IPv6, or has the address driver <c>null</c> and its plugin gave none.</summary>
    public IPAddress? Address { get; init; }

    public int PrefixLength { get; init; }

    /// <summary>Null: the network has only IPv4.</summary>
    public IPAddress? Address6 { get; init; }

    public int PrefixLength6 { get; init; }

    public IPAddress? Gateway6 { get; init; }

    /// <summary>At most two addresses, IPv4 first.</summary>
    internal ImmutableArray<IPAddress> Addresses => [.. new[] { Address, Address6 }.OfType<IPAddress>()];

    internal ImmutableArray<IPAddress> Gateways => [.. new[] { Gateway, Gateway6 }.OfType<IPAddress>()];

    internal IPAddress? AddressOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? Address6 : Address;

    internal IPAddress? GatewayOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? Gateway6 : Gateway;

    /// <summary>Null: the network's plugin has named none.</summary>
    public IPAddress? Gateway { get; init; }

    public required PhysicalAddress Mac { get; init; }

    /// <summary>The endpoint's ID at plugins; null: it uses no plugin.</summary>
    public string? HoldId { get; init; }

    /// <summary>
    /// The name on the host of a link that a plugin has made, and that gets this name again when the container leaves the network.
    /// Null: the link is orch's own.
    /// </summary>
    public string? HostLink { get; init; }

    /// <summary>Routes that a plugin asks for.</summary>
    public ImmutableArray<PluginRoute> Routes { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>See <see cref="EndpointRequest.IsGatewayOnly"/>.</summary>
    [JsonPropertyName("isOnlyWayOut")]
    public bool IsGatewayOnly { get; init; }

    /// <summary>The plugin leaves it to orch to give the container a default gateway.</summary>
    [JsonPropertyName("lacksWayOut")]
    public bool NeedsDefaultGateway { get; init; }

    /// <summary>Further addresses of the interface.</summary>
    public ImmutableArray<IPAddress> LinkLocal { get => field.IsDefault ? [] : field; init; } = [];
}

/// <summary>A validated static route from a network plugin, which is added to a container's network namespace.</summary>
/// <param name="NextHop">Null: the addresses are on the interface's own link.</param>
public sealed record PluginRoute(IPNetwork Destination, IPAddress? NextHop);

/// <summary>A container's network namespace, ready to be entered.</summary>
public sealed record Sandbox
{
    /// <summary>A bind mount of the namespace, for <c>setns</c>.</summary>
    public required string NetnsPath { get; init; }

    public required ImmutableArray<EndpointInfo> Endpoints { get; init; }

    public required ImmutableArray<BoundPort> Ports { get; init; }

    /// <summary>Ports that a network's plugin has published. They are only shown.</summary>
    public ImmutableArray<BoundPort> PluginPorts { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The whole text of the container's <c>/etc/resolv.conf</c>.</summary>
    public required string ResolvConf { get; init; }

    internal static string Short(string id) => id.Length > 12 ? id[..12] : id;
}

/// <summary>A sandbox with everything that a restarted daemon needs to manage it.</summary>
internal sealed record SandboxFile(SandboxRequest Request, Sandbox Sandbox, int DnsPort)
{
    internal bool Uses(string networkId) => Sandbox.Endpoints.Any(endpoint => endpoint.NetworkId == networkId);
}

/// <summary>A range of addresses on an interface's link, besides the interface's own subnet.</summary>
internal readonly record struct LinkRange(string Interface, IPNetwork Prefix);
