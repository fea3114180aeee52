using System.Buffers.Binary;

namespace Orchestrator.Linux.Netlink;

/// <summary>An open TCP connection, seen from this end.</summary>
/// <param name="Port">The local port.</param>
/// <param name="IsAwaited">
/// Whether the other side may still wait for data: it has not received the response to its last data, or has not been sent anything yet.
/// </param>
public sealed record TcpConnection(int Port, bool IsAwaited);

/// <summary>Lists open connections, sock_diag(7), and evaluates their <c>struct tcp_info</c> of <c>linux/tcp.h</c>.</summary>
public static class TcpConnections
{
    private const uint Established = 1 << 1;
    private const uint HalfOpen = 1 << 3; // SYN_RECV
    private const uint Ending = 1 << 4; // FIN_WAIT1: our last data is not acknowledged
    private const uint HalfClosed = 1 << 8; // CLOSE_WAIT: the other side has finished sending
    private const uint Ended = 1 << 9; // LAST_ACK
    private const ushort AttributeInfo = 2; // INET_DIAG_INFO

    // In the message: the bytes that the program has not read, and those that the other side has not acknowledged.
    private const int UnreadOffset = 56;
    private const int UnacknowledgedOffset = 60;
    private const int HeadLength = 72;

    // In tcp_info: milliseconds since data went either way, and how many segments of data we have sent (Linux 4.6).
    private const int SinceSentOffset = 44;
    private const int SinceReceivedOffset = 52;
    private const int SegmentsSentOffset = 156;

    public static IReadOnlyList<TcpConnection> Read(NetlinkSocket socket)
    {
        var found = new List<TcpConnection>();
        foreach (var family in (ReadOnlySpan<byte>)[SocketDiagnostics.AfInet, SocketDiagnostics.AfInet6])
        {
            var batch = new NetlinkBatch();
            SocketDiagnostics.Request(batch, family, SocketDiagnostics.Tcp, Established | HalfOpen | Ending | HalfClosed | Ended,
                attributes: 1 << (AttributeInfo - 1));
            socket.Query(batch, message =>
            {
                if (message.Type == SocketDiagnostics.SockDiagByFamily && Parse(message.Body) is { } connection)
                    found.Add(connection);
            });
        }

        return found;
    }

    public static TcpConnection? Parse(ReadOnlySpan<byte> body)
    {
        if (body.Length < HeadLength)
            return null;
        var port = BinaryPrimitives.ReadUInt16BigEndian(body[4..]);
        var state = 1u << body[1];
        var awaited = state is not (Established or HalfClosed) || Number(body, UnreadOffset) > 0 || Number(body, UnacknowledgedOffset) > 0;
        var attributes = new NetlinkReader(body[HeadLength..]);
        while (!awaited && attributes.NextAttribute(out var type, out var info))
        {
            if (type == AttributeInfo && info.Length >= SegmentsSentOffset + 4)
                awaited = Number(info, SegmentsSentOffset) == 0 || Number(info, SinceReceivedOffset) < Number(info, SinceSentOffset);
        }

        return new TcpConnection(port, awaited);
    }

    private static uint Number(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadUInt32LittleEndian(bytes[offset..]);
}
