using System.Net;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>The routing rules that send a response back to the host that forwarded the request.</summary>
/// <remarks>
/// A request carries the peer's mark too, until it is routed. The reverse path filter looks up the client with that mark
/// (<c>src_valid_mark</c>) and finds the tunnel. So the request passes in every mode of <c>rp_filter</c>, whatever udev writes there, and
/// on hosts without a route to the client. The request's own route must not follow the mark, so it bypasses the peers' rules.
/// </remarks>
internal static class TunnelRouting
{
    internal const uint Priority = 4789;

    /// <summary>
    /// A host's number is also its connection mark and the number of its routing table, as the packet rules read it from a frame.
    /// </summary>
    internal static uint Mark(IPAddress peer) => BitConverter.ToUInt32(peer.GetAddressBytes());

    internal static IPAddress PeerOf(uint mark) => new(BitConverter.GetBytes(mark));

    internal static RoutingRule ToPeer(IPAddress peer) => new(Priority, RuleAction.Lookup, Mark(peer)) { Mark = Mark(peer) };

    /// <summary>The rules by which packets from the tunnel skip the peers' rules, and no others.</summary>
    internal static RoutingRule[] Bypass(string mesh) =>
        [new(Priority + 1, RuleAction.Nop) { InputLink = mesh }, new(Priority - 1, RuleAction.Goto, Priority + 1) { InputLink = mesh }];
}
