using System.Net.Sockets;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// A link that carries IPv6 needs an MTU of 1280, and has to fragment below IPv6 if its path has less (RFC 8200, section 5). The kernel
/// fragments a tunnel's outer IPv4 packets, but drops outer IPv6 packets that are too large.
/// </summary>
internal static class Ipv6Mtu
{
    /// <summary>The MTU for the tunnel with this ID.</summary>
    /// <param name="mtu">The largest packet that it carries without fragments.</param>
    internal static int Raise(TunnelTable table, int vxlan, int mtu) =>
        mtu < NetworkFamilies.MinIpv6Mtu && CarriesIpv6(table, vxlan)
        && new PeerPathPlan(table).SourceOf(vxlan).AddressFamily == AddressFamily.InterNetwork
            ? NetworkFamilies.MinIpv6Mtu
            : mtu;

    private static bool CarriesIpv6(TunnelTable table, int vxlan) => vxlan == TunnelEntries.MeshId
        ? !Ipv6MeshPlan.Desired(table).IsEmpty
        : table.Networks.Any(network => network.Vxlan == vxlan && network.HasIpv6);
}
