using System.Buffers.Binary;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Resets;

/// <summary>A SYN or SYN-ACK, sent as the dead peer. Its challenge ACK reveals the sequence number that a reset must have.</summary>
/// <remarks>
/// An open connection acknowledges a SYN, whatever its numbers (RFC 5961, section 4.2). As a SYN-ACK it looks like a repeated handshake,
/// which conntrack translates without a check of the window. A client that still connects acknowledges only a plain SYN (RFC 9293,
/// section 3.5).
/// </remarks>
internal static class ChallengeSegment
{
    private const int TcpLength = 20;
    private const byte HopLimit = 64;

    /// <summary>With its IP header. The kernel fills in the checksum and the id of IPv4.</summary>
    internal static byte[] Build(TcpFlow flow)
    {
        byte[] addresses = [.. flow.ReplySource.Address.GetAddressBytes(), .. flow.ReplyDestination.Address.GetAddressBytes()];
        var tcp = new byte[TcpLength];
        BinaryPrimitives.WriteUInt16BigEndian(tcp, (ushort)flow.ReplySource.Port);
        BinaryPrimitives.WriteUInt16BigEndian(tcp.AsSpan(2), (ushort)flow.ReplyDestination.Port);
        tcp[12] = TcpLength / 4 << 4;
        tcp[13] = flow.IsConnecting ? NftExpressions.Syn : (byte)(NftExpressions.Syn | NftExpressions.Ack);
        BinaryPrimitives.WriteUInt16BigEndian(tcp.AsSpan(14), ushort.MaxValue);
        BinaryPrimitives.WriteUInt16BigEndian(
            tcp.AsSpan(16), InternetChecksum.Compute([.. addresses, 0, NftExpressions.Tcp, 0, TcpLength, .. tcp]));
        return flow.Source.AddressFamily == AddressFamily.InterNetwork
            ? [0x45, 0, 0, 20 + TcpLength, 0, 0, 0, 0, HopLimit, NftExpressions.Tcp, 0, 0, .. addresses, .. tcp]
            : [0x60, 0, 0, 0, 0, TcpLength, NftExpressions.Tcp, HopLimit, .. addresses, .. tcp];
    }
}
