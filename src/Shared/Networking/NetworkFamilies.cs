using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Networking;

/// <summary>The address families of the cluster's networks. An endpoint has one address of each family of its network.</summary>
public static class NetworkFamilies
{
    /// <summary>The smallest MTU of a link that carries IPv6 (RFC 8200).</summary>
    public const int MinIpv6Mtu = 1280;

    private static readonly ImmutableArray<AddressFamily> OnlyV4 = [AddressFamily.InterNetwork], OnlyV6 = [AddressFamily.InterNetworkV6];

    public static ImmutableArray<AddressFamily> Both { get; } = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <summary>The nodes' own IPv6 addresses in the routing mesh: this prefix, followed by the node's number.</summary>
    public static IpSubnet MeshSubnet { get; } = new(new(new UInt128(0xfd6f_7263_6800_1000, 0)), 96);

    /// <summary>IPv4 comes first. None if each node gives out the addresses itself.</summary>
    public static ImmutableArray<AddressFamily> From(Network network) =>
        network.ConfigFrom is not null ? [] : !network.EnableIpv6 ? OnlyV4 : network.EnableIpv4 ? Both : OnlyV6;

    public static ImmutableArray<AddressFamily> From(NetworkCreateRequest spec) =>
        spec.EnableIpv6 != true ? OnlyV4 : spec.EnableIpv4 == false ? OnlyV6 : Both;

    /// <summary>The family of an address or subnet that is known to be valid.</summary>
    public static AddressFamily From(string? address) => IsV6(address) ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    public static bool IsV6(string? address) => address.AsSpan().Contains(':');

    /// <summary>An address as it is written before a port: IPv6 in brackets.</summary>
    public static string BeforePort(string address) => IsV6(address) ? $"[{address}]" : address;

    public static string Name(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4";
}
