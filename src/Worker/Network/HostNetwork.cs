using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network;

/// <summary>An address range of a network and the host's own address in it.</summary>
/// <param name="Prefix">The range, for example <c>10.0.1.0/24</c>.</param>
/// <param name="Gateway">The bridge's address, which containers use as their gateway; the unspecified address: neither.</param>
public sealed record Subnet(IPNetwork Prefix, IPAddress Gateway)
{
    /// <summary>
    /// The part from which containers get their addresses; null: all of it. A container can request an address outside of the part.
    /// </summary>
    public IPNetwork? Range { get; init; }

    /// <summary>Addresses that no container gets, because something else on the network has them.</summary>
    public ImmutableArray<IPAddress>? Reserved { get; init; }

    /// <summary>Another machine on the bridge, which containers use as their gateway instead of the host.</summary>
    public IPAddress? Router { get; init; }

    internal AddressFamily Family => Gateway.AddressFamily;

    /// <summary>False for a point-to-point subnet, whose two addresses both go to containers (RFC 3021).</summary>
    internal bool HasGateway => !InetAddress.From(Gateway).IsAny;

    internal IPAddress? NextHop => Router ?? (HasGateway ? Gateway : null);
}

/// <summary>The settings of a network for its plugins.</summary>
public sealed record NetworkPlugins
{
    /// <summary>The address driver that gives no addresses.</summary>
    internal const string NullDriver = "null";

    /// <summary>The subnet that plugins and clients see for a network of <see cref="NullDriver"/>.</summary>
    internal const string NullSubnet = "0.0.0.0/0";

    /// <summary>The options for the network's driver, which only a plugin understands.</summary>
    public IReadOnlyDictionary<string, string> Options { get =>
        field ?? FrozenDictionary<string, string>.Empty; init; } = FrozenDictionary<string, string>.Empty;

    /// <summary>The addresses that the user asked for, and from which driver.</summary>
    public Ipam Ipam { get => field ?? new(); init; } = new();

    /// <summary>The plugin that gives addresses; null: orch itself, or the network's driver.</summary>
    internal string? AddressDriver => IsOwn(Ipam.Driver) || Ipam.Driver == NullDriver ? null : Ipam.Driver;

    /// <summary>Whether orch itself gives the addresses.</summary>
    internal static bool IsOwn(string addressDriver) => addressDriver is "" or "default";
}

/// <summary>A network on one host.</summary>
public sealed record HostNetwork
{
    public required string Id { get; init; }

    public required string Name { get; init; }

    /// <summary><c>bridge</c>, <c>overlay</c> (a bridge too, joined to other hosts' by tunnels), <c>macvlan</c>, or a plugin.</summary>
    public string Driver { get; init; } = "bridge";

    /// <summary>Null: the driver is not macvlan.</summary>
    public MacvlanSettings? Macvlan { get; init; }

    /// <summary>For a network of the cluster: this host's configuration-only network that gave its settings.</summary>
    public string? ConfigFrom { get; init; }

    /// <summary>Null: the network uses no plugin.</summary>
    public NetworkPlugins? Plugins { get; init; }

    /// <summary>
    /// Empty: the host chooses a free range from its default pools. A cluster's network that ran full has several, all on one link.
    /// </summary>
    public ImmutableArray<Subnet> Subnets { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>The host chooses an IPv6 subnet if the network has none.</summary>
    public bool WantsIpv6 { get; init; }

    /// <summary>The same for IPv4. A network that has no subnet and wants no family gets an IPv4 subnet too.</summary>
    public bool WantsIpv4 { get; init; }

    /// <summary>Containers cannot reach anything outside the network and cannot be reached from outside.</summary>
    public bool Internal { get; init; }

    /// <summary>
    /// The cluster's network for published ports and routes. Its containers belong to any stacks, and reach only the host.
    /// </summary>
    public bool IsIngress { get; init; }

    /// <summary>Null: the uplink's.</summary>
    public int? Mtu { get; init; }

    public BridgeSettings Bridge { get => field ?? new(); init; } = new();

    /// <summary>A plugin connects the containers, so orch has no bridge for the network and no rules.</summary>
    internal bool IsOfPlugin => !HasBridge && Driver != MacvlanOptions.Driver;

    /// <summary>The network has no subnet: its plugin or the containers themselves choose the addresses.</summary>
    internal bool HasNullIpam => Plugins?.Ipam.Driver == NetworkPlugins.NullDriver;

    internal bool HasBridge => Driver is "bridge" or "overlay";

    /// <summary>The subnets whose gateway address the bridge has.</summary>
    internal IEnumerable<Subnet> BridgeSubnets => Subnets.Where(subnet => Bridge.HasAddress(subnet.Family));

    /// <summary>The network belongs to the cluster, whose managers assign its addresses.</summary>
    internal bool IsOfCluster => IsClusterId(Id);

    internal bool Has(AddressFamily family) => Subnets.Any(subnet => subnet.Family == family);

    /// <summary>Whether the host has to choose a subnet of the family.</summary>
    internal bool Lacks(AddressFamily family) => !HasNullIpam
        && !Has(family) && (family == AddressFamily.InterNetworkV6 ? WantsIpv6 : WantsIpv4 || (Subnets.IsEmpty && !WantsIpv6));

    internal IEnumerable<Subnet> SubnetsOf(AddressFamily family) => Subnets.Where(subnet => subnet.Family == family);

    /// <summary>The IDs of the cluster's networks are shorter than those that a host creates.</summary>
    internal static bool IsClusterId(string id) => id.Length == IdText.ClusterLength;
}

/// <summary>A range that is divided into subnets.</summary>
/// <param name="Size">The prefix length of the subnets.</param>
public readonly record struct SubnetRange(IPNetwork Base, int Size);
