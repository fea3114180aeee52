using System.Collections.Immutable;
using System.Net;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Access;

/// <summary>Chooses the open connections of one container that a policy does not admit. Packet rules judge only handshakes.</summary>
/// <param name="subnets">Of the container's networks. Any other peer, and a gateway, is the host or came through it.</param>
internal sealed class RevokedConnections(AccessPolicy policy, ImmutableArray<Subnet> subnets)
{
    private const int FirstEphemeralPort = 32768;

    /// <param name="listening">The container's TCP ports.</param>
    internal bool Includes(TcpFlow flow, IReadOnlySet<int> listening)
    {
        var (own, peer) = (flow.Source, flow.ReplySource);
        if (!subnets.Any(subnet => subnet.Prefix.Contains(peer.Address) && !subnet.Gateway.Equals(peer.Address)))
            return false;
        var (client, server) = IsAccepted(own, peer, listening) ? (peer, own) : (own, peer);
        return policy.FindRefusing(client.Address, server.Address) is not null;
    }

    /// <summary>Whether the peer has opened the connection. The kernel does not record that.</summary>
    /// <remarks>A server closes its listener first when it shuts down. The port numbers decide then.</remarks>
    private static bool IsAccepted(IPEndPoint own, IPEndPoint peer, IReadOnlySet<int> listening) =>
        listening.Contains(own.Port) || (own.Port < FirstEphemeralPort && peer.Port >= FirstEphemeralPort);
}
