using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// Sends padded ARP probes to peers' mesh devices, and counts the replies. It writes the VXLAN header itself: the device would refuse sizes
/// above its present MTU, and lets routers fragment its packets.
/// </summary>
internal sealed class PathProbe : IDisposable
{
    /// <summary>A reply does not name its probe, and <see cref="TunnelProbe"/> gets one now and then. So one reply is not enough.</summary>
    private const int Copies = 3;
    private const int MinReplies = 2;
    private const int HeadersLength = 8 + 14;

    private readonly Dictionary<IPAddress, int> replies = [];
    private readonly ArpProbe receiver;
    private readonly Socket sender;

    /// <summary>Opens the sockets in the calling thread's network namespace.</summary>
    /// <param name="mesh">The interface index of the mesh device.</param>
    internal PathProbe(int mesh, IPAddress source)
    {
        // IP_MTU_DISCOVER and IPV6_MTU_DISCOVER with PMTUDISC_PROBE: do not fragment, and ignore the path MTU that the kernel has learned.
        var (level, name) = source.AddressFamily == AddressFamily.InterNetwork ? (0, 10) : (41, 23);
        sender = new(source.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            sender.SetRawSocketOption(level, name, BitConverter.GetBytes(3));
            sender.Bind(new IPEndPoint(source, 0));
            receiver = ArpProbe.Open(mesh);
        }
        catch
        {
            sender.Dispose();
            throw;
        }
    }

    /// <param name="local">This host's number.</param>
    /// <param name="size">The size of the packet inside the tunnel.</param>
    internal void Send(IPAddress local, IPAddress peer, IPEndPoint destination, int size)
    {
        var from = LinkNames.Mac(local).GetAddressBytes();
        byte[] packet =
        [
            8, 0, 0, 0, 0, TunnelEntries.MeshId >> 8, TunnelEntries.MeshId & 0xff, 0, // RFC 7348, section 5
            .. LinkNames.Mac(peer).GetAddressBytes(), .. from, 8, 6,
            0, 1, 8, 0, 6, 4, 0, 1, .. from, .. new byte[10], .. peer.GetAddressBytes(),
        ];
        Array.Resize(ref packet, HeadersLength + size);
        try
        {
            for (var copy = 0; copy < Copies; copy++)
                sender.SendTo(packet, destination);
        }
        catch (SocketException)
        {
            // The probe counts as lost: it is too large for the route's link, or this host has no way to the peer.
        }

        Collect();
    }

    internal bool HasReplied(IPAddress peer)
    {
        Collect();
        return replies.GetValueOrDefault(peer) >= MinReplies;
    }

    /// <summary>Whether no further reply of the peer can come, and be taken for one to the next probe.</summary>
    internal bool IsComplete(IPAddress peer)
    {
        Collect();
        return replies.GetValueOrDefault(peer) >= Copies;
    }

    public void Dispose()
    {
        sender.Dispose();
        receiver.Dispose();
    }

    private void Collect()
    {
        while (receiver.Receive(TimeSpan.Zero) is { } peer)
            replies[peer] = replies.GetValueOrDefault(peer) + 1;
    }
}
