using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Tracing;

/// <summary>
/// Pings of a chosen size, RFC 792 and RFC 4443. The socket discovers the path's MTU as TCP does: after a router has reported a packet as
/// too large, the next one is sent in fragments and passes. So a size fails only where packets are lost without such a report.
/// </summary>
internal sealed class EchoProbe(Socket socket, TimeProvider time)
{
    private const int MaxSize = 65_000;
    private const int Attempts = 2;

    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(1);

    private readonly ushort id = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue);
    private readonly bool isIpv6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
    private ushort sequence;

    /// <summary>Returns the result of a small ping, and the size of the largest one that gets a reply.</summary>
    /// <param name="mtu">The largest size to try; null: only the small one.</param>
    internal static async Task<(ConnectionAttempt Attempt, int? MaxPacket)> RunAsync(
        ProbeSockets sockets, IPAddress address, int? mtu, CancellationToken stop)
    {
        try
        {
            var protocol = address.AddressFamily == AddressFamily.InterNetworkV6 ? ProtocolType.IcmpV6 : ProtocolType.Icmp;
            using var socket = await sockets.OpenAsync(address.AddressFamily, SocketType.Raw, protocol);
            await socket.ConnectAsync(new IPEndPoint(address, 0), stop);
            var probe = new EchoProbe(socket, sockets.Time);
            if (await probe.PingAsync(SizeSearch.Small, FirstTimeout, stop) is not { } roundTrip)
                return (new(AttemptOutcome.TimedOut, (FirstTimeout * Attempts).TotalMilliseconds), null);
            var search = new SizeSearch(SizeSearch.Small, Math.Min(mtu ?? 0, MaxSize));
            while (!search.IsDone)
                search = await probe.PingAsync(search.Next, search.TimeoutFor(roundTrip), stop) is null
                    ? search.AfterLoss()
                    : search.AfterReply();
            return (new(AttemptOutcome.Connected, roundTrip.TotalMilliseconds), search.HasLost ? search.Passed : mtu);
        }
        catch (SocketException error)
        {
            return (new(AttemptOutcome.Unreachable, Error: error.Message), null);
        }
    }

    /// <summary>Returns the round-trip time; null without a reply.</summary>
    private async Task<TimeSpan?> PingAsync(int size, TimeSpan timeout, CancellationToken stop)
    {
        var request = Request(size);
        var reply = new byte[128];
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            using var deadline = new Deadline(timeout, time, stop);
            try
            {
                var start = time.GetTimestamp();
                await socket.SendAsync(request.AsMemory(), deadline.Token);
                for (var length = 0; !IsReply(reply.AsSpan(0, length), request);)
                    length = await socket.ReceiveAsync(reply.AsMemory(), deadline.Token);
                return time.GetElapsedTime(start);
            }
            catch (Exception lost) when (lost is SocketException { SocketErrorCode: SocketError.MessageSize }
                || (lost is OperationCanceledException && !stop.IsCancellationRequested))
            {
                // The next attempt follows.
            }
        }

        return null;
    }

    /// <summary>The data are zeros, so the checksum is that of the header. The kernel computes it for IPv6.</summary>
    private byte[] Request(int size)
    {
        var request = new byte[size - (isIpv6 ? 40 : 20)];
        request[0] = isIpv6 ? (byte)128 : (byte)8;
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(4), id);
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(6), ++sequence);
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(2), isIpv6 ? (ushort)0 : InternetChecksum.Compute(request.AsSpan(0, 8)));
        return request;
    }

    /// <summary>A raw socket of IPv4 receives the IP header too.</summary>
    private bool IsReply(ReadOnlySpan<byte> packet, byte[] request)
    {
        var start = isIpv6 || packet.IsEmpty ? 0 : (packet[0] & 0xf) * 4;
        return packet.Length >= start + 8 && packet[start] == (isIpv6 ? 129 : 0)
            && packet.Slice(start + 4, 4).SequenceEqual(request.AsSpan(4, 4));
    }
}
