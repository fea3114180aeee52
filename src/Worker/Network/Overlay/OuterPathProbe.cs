using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// Finds the MTU of the path that WireGuard's own packets take (RFC 1191). WireGuard lets them be fragmented, so a
/// <see cref="PathProbe"/> inside it passes at any size. That probe still finds a path that drops large packets without notice.
/// </summary>
/// <remarks>Both methods work in the calling thread's network namespace.</remarks>
internal static class OuterPathProbe
{
    /// <summary>
    /// Sends a datagram of the known MTU that must not be fragmented. The peer drops it, and a narrower link reports itself.
    /// </summary>
    internal static void Send(IPEndPoint peer) => Use(peer, (socket, mtu) =>
        socket.Send(new byte[Math.Min(mtu, ushort.MaxValue) - (peer.AddressFamily == AddressFamily.InterNetwork ? 28 : 48)]));

    /// <summary>The MTU that the kernel has learned; null without a route.</summary>
    internal static int? Read(IPEndPoint peer) => Use(peer, (_, _) => { });

    private static int? Use(IPEndPoint peer, Action<Socket, int> action)
    {
        // IP_MTU_DISCOVER with IP_PMTUDISC_DO, and IP_MTU; or the same of IPv6.
        var (level, discover, name) = peer.AddressFamily == AddressFamily.InterNetwork ? (0, 10, 14) : (41, 23, 24);
        try
        {
            using var socket = new Socket(peer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.SetRawSocketOption(level, discover, BitConverter.GetBytes(2));
            socket.Connect(peer);
            Span<byte> value = stackalloc byte[sizeof(int)];
            socket.GetRawSocketOption(level, name, value);
            socket.Blocking = false;
            action(socket, BitConverter.ToInt32(value));
            return BitConverter.ToInt32(value);
        }
        catch (SocketException)
        {
            return null; // this host has no way to the peer, which the tunnels' probes report
        }
    }
}
