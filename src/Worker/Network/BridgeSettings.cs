using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network;

/// <summary>The settings of a local network's bridge.</summary>
public sealed record BridgeSettings
{
    /// <summary>
    /// The bridge's name on the host; null: a name is made from the network's ID. An existing bridge is used, and stays when the network is
    /// removed.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>Containers on the network cannot reach each other.</summary>
    public bool Isolated { get; init; }

    /// <summary>Packets leave the host with the container's address, not with the host's.</summary>
    public bool KeepsSources { get; init; }

    /// <summary>The bridge has no IPv4 address: the gateway is another machine on it.</summary>
    public bool InhibitsIpv4 { get; init; }

    public GatewayMode Ipv4Mode { get; init; }

    public GatewayMode Ipv6Mode { get; init; }

    /// <summary>The source of masqueraded IPv4 packets; null: the address of the link by which they leave.</summary>
    public IPAddress? Ipv4Source { get; init; }

    /// <summary>The same for IPv6.</summary>
    public IPAddress? Ipv6Source { get; init; }

    /// <summary>Links of the host, separated by colons, from which published ports are open at the containers' own addresses.</summary>
    public string? TrustedLinks { get; init; }

    /// <summary>The host's address for published ports that name none; null: every address.</summary>
    public IPAddress? HostAddress { get; init; }

    /// <summary>
    /// The beginning of the interface's name in a container; null: <c>eth</c>. Does not end with a digit, because the interface's number
    /// follows.
    /// </summary>
    public string? InterfacePrefix { get; init; }

    /// <summary>The reason why the text cannot be a <see cref="Name"/>; null if it can.</summary>
    public static string? CheckName(string name) => BridgeOptions.Validate(BridgeOptions.Name, name);

    internal GatewayMode ModeOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? Ipv6Mode : Ipv4Mode;

    internal bool HasAddress(AddressFamily family) =>
        ModeOf(family) != GatewayMode.Isolated && !(InhibitsIpv4 && family == AddressFamily.InterNetwork);

    internal IPAddress? SourceOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? Ipv6Source : Ipv4Source;
}
