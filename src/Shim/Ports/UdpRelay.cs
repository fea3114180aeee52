using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>
/// Relays datagrams. Each client has its own socket, so that replies reach it, and keeps its destination while that exists. When there are
/// too many clients, the oldest one is dropped.
/// </summary>
internal sealed class UdpRelay(Socket listener, HostSockets host, Func<IPEndPoint[]> destinations)
{
    private const int MaxDatagramSize = 65535;
    private const int MaxClients = 256;

    private readonly Dictionary<EndPoint, (Socket Socket, Task Replies)> clients = [];
    private readonly Queue<EndPoint> order = new();
    private readonly EndPoint own = listener.LocalEndPoint!;
    private uint next;

    internal async Task RunAsync(LoopWork work, CancellationToken stop)
    {
        var buffer = new byte[MaxDatagramSize];
        await work.ForeverAsync($"passing on a datagram to {own}", async () =>
        {
            var received = await listener.ReceiveFromAsync(buffer, own, stop);
            if (destinations() is not [_, ..] all)
                return;
            var server = await ClientAsync(received.RemoteEndPoint, all, stop);
            await server.SendAsync(buffer.AsMemory(0, received.ReceivedBytes), stop);
        }, stop);
        foreach (var (socket, _) in clients.Values)
            socket.Dispose();
        await Task.WhenAll(clients.Values.Select(client => client.Replies)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<Socket> ClientAsync(EndPoint client, IPEndPoint[] all, CancellationToken stop)
    {
        var isKnown = clients.TryGetValue(client, out var known);
        if (isKnown && Array.Exists(all, destination => destination.Equals(known.Socket.RemoteEndPoint)))
            return known.Socket;
        var chosen = all[next++ % (uint)all.Length];
        var socket = await host.CreateAsync(chosen.AddressFamily, SocketType.Dgram);
        try
        {
            await socket.ConnectAsync(chosen, stop);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        var dropped = isKnown ? client : clients.Count >= MaxClients ? order.Dequeue() : null;
        if (dropped is not null && clients.Remove(dropped, out var old))
        {
            old.Socket.Dispose();
            await old.Replies;
        }

        clients.Add(client, (socket, RelayRepliesAsync(socket, client, stop)));
        if (!isKnown)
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
