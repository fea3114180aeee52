using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using static Orchestrator.Linux.Netlink.NetlinkReader;

namespace Orchestrator.Linux.Netlink;

/// <summary>Reads open TCP connections, <c>linux/inet_diag.h</c> and <c>linux/netfilter/nfnetlink_conntrack.h</c>.</summary>
public static class TcpFlows
{
    private const byte SocketSynSent = 2;
    private const uint OpenSockets = 0b111110; // ESTABLISHED, SYN_SENT, SYN_RECV, FIN_WAIT1, FIN_WAIT2
    private const int SocketHeadLength = 52;
    private const byte TrackedSynSent = 1;
    private const byte TrackedCloseWait = 5;
    private const ushort ProtocolInfo = 4;
    private const ushort TrackedId = 12;

    /// <summary>The sockets that may wait for the other end. One that has got its FIN has all of its data.</summary>
    public static List<TcpFlow> ListSockets(NetlinkSocket diagnostics) =>
    [
        .. IpFamilies.Both.SelectMany(family => diagnostics.List(
            batch => SocketDiagnostics.Request(batch, family.Number(), SocketDiagnostics.Tcp, OpenSockets), ParseSocket)),
    ];

    /// <summary>The kernel searches the connections of the whole machine for this.</summary>
    public static List<TcpFlow> ListTracked(NetlinkSocket netfilter, AddressFamily family) => netfilter.List(batch =>
    {
        batch.Begin("list tracked connections", Conntrack.Get, NetlinkFlags.Request | NetlinkFlags.Dump);
        batch.UInt32(family.Number());
        batch.End();
    }, ParseTracked);

    /// <summary>Returns the conntrack entry of a socket's connection; null if it has no open one.</summary>
    public static TcpFlow? FindTracked(NetlinkSocket netfilter, TcpFlow socket)
    {
        TcpFlow? found = null;
        try
        {
            netfilter.Query(Request("read a tracked connection", Conntrack.Get, socket), message => found = ParseTracked(message));
        }
        catch (LinuxException error) when (error.Errno == Errno.ENOENT)
        {
            return null;
        }

        return found;
    }

    public static void DeleteTracked(NetlinkSocket netfilter, TcpFlow flow) =>
        netfilter.Execute(Request("forget a tracked connection", Conntrack.Delete, flow), Errno.ENOENT);

    private static NetlinkBatch Request(string operation, ushort type, TcpFlow flow)
    {
        var (batch, family) = (new NetlinkBatch(), flow.Source.AddressFamily);
        batch.Begin(operation, type, NetlinkFlags.Request);
        batch.UInt32(family.Number());
        using (batch.Open(Conntrack.TupleOriginal, flagged: true))
        {
            using (batch.Open(1, flagged: true))
            {
                batch.Attribute(family == AddressFamily.InterNetwork ? (ushort)1 : (ushort)3, flow.Source.Address.GetAddressBytes());
                batch.Attribute(family == AddressFamily.InterNetwork ? (ushort)2 : (ushort)4, flow.Destination.Address.GetAddressBytes());
            }

            using (batch.Open(2, flagged: true))
            {
                batch.Attribute8(1, NftExpressions.Tcp);
                batch.Attribute(2, [(byte)(flow.Source.Port >> 8), (byte)flow.Source.Port]);
                batch.Attribute(3, [(byte)(flow.Destination.Port >> 8), (byte)flow.Destination.Port]);
            }
        }

        batch.End();
        return batch;
    }

    // struct inet_diag_msg: family, state, timer, retrans; sport, dport (network order); src[16], dst[16], if, cookie[2]
    private static TcpFlow? ParseSocket(Message message)
    {
        var body = message.Body;
        if (message.Type != SocketDiagnostics.SockDiagByFamily || body.Length < SocketHeadLength)
            return null;
        var length = body[0] == SocketDiagnostics.AfInet ? 4 : 16;
        return new(BinaryPrimitives.ReadUInt64LittleEndian(body[44..]), EndPoint(body.Slice(8, length), body[4..]),
            EndPoint(body.Slice(24, length), body[6..]), body[1] == SocketSynSent);
    }

    private static TcpFlow? ParseTracked(Message message)
    {
        if (message.Type != Conntrack.New || message.Body.Length < Conntrack.GenericHeader)
            return null;
        var body = message.Body[Conntrack.GenericHeader..];
        if (Find(Find(Find(body, ProtocolInfo), 1), 1) is not [>= TrackedSynSent and <= TrackedCloseWait and var state, ..])
            return null;
        var (source, destination) = ParseTuple(Find(body, Conntrack.TupleOriginal));
        var (replySource, replyDestination) = ParseTuple(Find(body, Conntrack.TupleReply));
        return new((uint)Number(Find(body, TrackedId)), source, destination, state == TrackedSynSent)
        {
            ReplySource = replySource, ReplyDestination = replyDestination,
        };
    }

    private static (IPEndPoint Source, IPEndPoint Destination) ParseTuple(ReadOnlySpan<byte> tuple)
    {
        var addresses = Find(tuple, 1);
        var ports = Find(tuple, 2);
        var first = Find(addresses, 1).IsEmpty ? (ushort)3 : (ushort)1;
        return (EndPoint(Find(addresses, first), Find(ports, 2)), EndPoint(Find(addresses, (ushort)(first + 1)), Find(ports, 3)));
    }

    /// <summary>An IPv6 socket shows the addresses of an IPv4 connection as mapped ones.</summary>
    private static IPEndPoint EndPoint(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> port)
    {
        var address = new IPAddress(bytes);
        return new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, BinaryPrimitives.ReadUInt16BigEndian(port));
    }
}
