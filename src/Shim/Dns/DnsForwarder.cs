using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Shim.Dns;

/// <summary>
/// Forwards DNS queries to upstream resolvers, one after the other. Queries and responses pass unchanged, EDNS included. Each query has
/// its own socket, and so a random source port.
/// </summary>
internal sealed class DnsForwarder(HostSockets host, ContainerSockets containers, ResolvConf usual, TimeProvider time)
{
    private const int DnsPort = 53;
    private const int MaxDatagramSize = 65535;
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns the first useful response. If there is none, returns the first failure that a resolver sent; null when no resolver
    /// responded.
    /// </summary>
    internal async Task<ReadOnlyMemory<byte>?> AskAsync(
        DnsListen listen, ReadOnlyMemory<byte> request, DnsQuery query, SocketType transport, CancellationToken stop)
    {
        ReadOnlyMemory<byte>? failure = null;
        foreach (var server in UpstreamPlan.Plan(listen, usual.Servers))
        {
            using var deadline = new Deadline(QueryTimeout, time, stop);
            try
            {
                var response = transport == SocketType.Stream
                    ? await AskStreamAsync(server, request, deadline.Token)
                    : await AskDatagramAsync(server, request, query, deadline.Token);
                if (!DnsCodec.IsResponseTo(response.Span, request.Span, query))
                    continue;
                if (!DnsCodec.IsFailure(response.Span))
                    return response;
                failure ??= response;
            }
            catch (Exception error) when (error is SocketException or IOException or LinuxException
                || (error is OperationCanceledException && !stop.IsCancellationRequested))
            {
                // The next resolver may work. If none does, the client gets a server failure.
            }
        }

        return failure;
    }

    private Task<Socket> CreateSocketAsync(DnsUpstream server, SocketType type) => server.NetnsPath is { } path
        ? containers.CreateAsync(path, server.Address.AddressFamily, type)
        : host.CreateAsync(server.Address.AddressFamily, type);

    private async Task<ReadOnlyMemory<byte>> AskDatagramAsync(
        DnsUpstream server, ReadOnlyMemory<byte> request, DnsQuery query, CancellationToken stop)
    {
        using var socket = await CreateSocketAsync(server, SocketType.Dgram);
        await socket.ConnectAsync(new IPEndPoint(server.Address, DnsPort), stop);
        await socket.SendAsync(request, stop);
        var buffer = new byte[Math.Max(4096, query.EdnsSize ?? 0)];
        while (true)
        {
            var count = await socket.ReceiveAsync(buffer, stop);
            // Keep waiting after a late or forged datagram.
            if (DnsCodec.IsResponseTo(buffer.AsSpan(0, count), request.Span, query))
                return buffer.AsMemory(0, count);
        }
    }

    private async Task<ReadOnlyMemory<byte>> AskStreamAsync(DnsUpstream server, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        using var socket = await CreateSocketAsync(server, SocketType.Stream);
        await socket.ConnectAsync(new IPEndPoint(server.Address, DnsPort), stop);
        await using var stream = new NetworkStream(socket);
        var framed = new byte[request.Length + 2];
        BinaryPrimitives.WriteUInt16BigEndian(framed, (ushort)request.Length);
        request.CopyTo(framed.AsMemory(2));
        await stream.WriteAsync(framed, stop);
        var length = new byte[2];
        await stream.ReadExactlyAsync(length, stop);
        var response = new byte[Math.Min(MaxDatagramSize, (int)BinaryPrimitives.ReadUInt16BigEndian(length))];
        await stream.ReadExactlyAsync(response, stop);
        return response;
    }
}
