using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Lab;

/// <summary>A host's address on its segment, and the switch's address there.</summary>
public sealed record LabAddress(IPAddress Address, IPNetwork Network, IPAddress Gateway);

/// <summary>A host's connection to the switch.</summary>
/// <param name="Host">The name of the host and of its port.</param>
/// <param name="Segment">The name of the bridge. The switch routes between segments.</param>
/// <param name="Addresses">At most one of each family.</param>
public sealed record LabPort(string Host, string Segment, ImmutableArray<LabAddress> Addresses)
{
    public const int DefaultMtu = 1500;

    /// <summary>The address from which the link's MAC address is made; null: the first. A new address keeps the MAC address.</summary>
    public IPAddress? MacSource { get; init; }

    /// <summary>The MTU of the host's link.</summary>
    public int Mtu { get; init; } = DefaultMtu;

    /// <summary>The size above which the port drops packets without notice; null: the link's MTU.</summary>
    public int? PathMtu { get; init; }

    /// <summary>The IPv4 address to which the switch translates the host's; null without NAT.</summary>
    public IPAddress? PublicAddress { get; init; }

    /// <summary>Whether the NAT admits only replies to the host's own packets.</summary>
    public bool IsOutboundOnly { get; init; }
}
