using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>
/// Relays datagrams from [::1] to the same port of 127.0.0.1. Each client has its own socket, so that replies reach it. When there are too
/// many clients, the oldest one is dropped.
/// </summary>
internal sealed class UdpRelay(Socket listener, HostSockets host)
{
    private const int MaxDatagramSize = 65535;
    private const int MaxClients = 256;

    private readonly Dictionary<EndPoint, (Socket Socket, Task Replies)> clients = [];
    private readonly Queue<EndPoint> order = new();
    private readonly int port = ((IPEndPoint)listener.LocalEndPoint!).Port;

    internal async Task RunAsync(LoopWork work, CancellationToken stop)
    {
        var buffer = new byte[MaxDatagramSize];
        await work.ForeverAsync($"passing on a datagram to port {port} of [::1]", async () =>
        {
            var received = await listener.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.IPv6Any, 0), stop);
            var server = await ClientAsync(received.RemoteEndPoint, stop);
            await server.SendAsync(buffer.AsMemory(0, received.ReceivedBytes), stop);
        }, stop);
        foreach (var (socket, _) in clients.Values)
            socket.Dispose();
        await Task.WhenAll(clients.Values.Select(client => client.Replies)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<Socket> ClientAsync(EndPoint client, CancellationToken stop)
    {
        if (clients.TryGetValue(client, out var known))
            return known.Socket;
        if (clients.Count >= MaxClients && order.TryDequeue(out var oldest) && clients.Remove(oldest, out var old))
        {
            old.Socket.Dispose();
            await old.Replies;
        }

        var socket = await host.CreateAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), stop);
        clients.Add(client, (socket, RelayRepliesAsync(socket, client, stop)));
        order.Enqueue(client);
        return socket;
    }

    private async Task RelayRepliesAsync(Socket socket, EndPoint client, CancellationToken stop)
    {
        var buffer = new byte[MaxDatagramSize];
        while (true)
        {
            try
            {
                var count = await socket.ReceiveAsync(buffer, stop);
                await listener.SendToAsync(buffer.AsMemory(0, count), client, stop);
            }
            catch (SocketException error) when (error.SocketErrorCode is SocketError.ConnectionRefused)
            {
                // There is no backend now, but the next datagram may find one.
            }
            catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or SocketException)
            {
                return;
            }
        }
    }
}
