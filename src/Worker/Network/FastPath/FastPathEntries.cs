using System.Net;
using System.Net.NetworkInformation;

namespace Orchestrator.Worker.Network.FastPath;

/// <summary>A link as the rules know it: a chain is attached by the name, and frames are sent by the interface index.</summary>
internal readonly record struct FastLink(string Name, int Index);

/// <summary>A network that has a tunnel on this host.</summary>
internal sealed record FastNetwork(int Vxlan, FastLink Tunnel)
{
    /// <summary>The link to the hosts that are reached without the tunnel; null: the network is not routed.</summary>
    internal FastLink? Segment { get; init; }

    /// <summary>The MAC of the bridge, which is the same on every host; null: the tunnel floods no frames.</summary>
    internal PhysicalAddress? Gateway { get; init; }
}

/// <summary>A container's interface on this host.</summary>
/// <param name="Address">Its IPv4 address on a routed network; else null.</param>
internal readonly record struct LocalEntry(FastNetwork Network, PhysicalAddress Mac, FastLink Veth, IPAddress? Address);

/// <summary>A container's interface on another host.</summary>
/// <param name="Address">Its IPv4 address on a routed network; else null.</param>
/// <param name="NextHop">Its host's address on the segment; null: it is reached through the tunnel.</param>
internal readonly record struct RemoteEntry(FastNetwork Network, PhysicalAddress Mac, IPAddress? Address, IPAddress? NextHop)
{
    public override int GetHashCode() => Mac.GetHashCode();
}

/// <summary>The content of the fast path's table. An entry contains its network, so it is replaced when the network changes.</summary>
/// <param name="Networks">By network ID.</param>
internal sealed record FastPathEntries(
    IReadOnlyDictionary<string, FastNetwork> Networks, IReadOnlySet<LocalEntry> Local, IReadOnlySet<RemoteEntry> Remote)
{
    internal static FastPathEntries None { get; } =
        new(new Dictionary<string, FastNetwork>(StringComparer.Ordinal), new HashSet<LocalEntry>(), new HashSet<RemoteEntry>());

    internal IReadOnlySet<ClientLink> Clients { get; init; } = new HashSet<ClientLink>();

    internal bool IsEmpty => Networks.Count == 0 && Clients.Count == 0;
}
