using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>Relays connections to the destinations in turn, including half-closed ones. Resets those that it cannot carry.</summary>
internal sealed class TcpRelay(Socket listener, HostSockets host, Func<IPEndPoint[]> destinations)
{
    private const int BufferBytes = 16 * 1024;

    /// <summary>Clients on other hosts must not use up the descriptors of the shim, which also holds the containers' output.</summary>
    private const int MaxConnections = 4096;

    private uint next;

    internal async Task RunAsync(LoopWork work, CancellationToken stop)
    {
        var open = new List<Task>();
        await work.ForeverAsync($"accepting a connection to {listener.LocalEndPoint}", async () =>
        {
            var client = await listener.AcceptAsync(stop);
            open.RemoveAll(carrying => carrying.IsCompleted);
            if (open.Count < MaxConnections && destinations() is [_, ..] all)
            {
                open.Add(CarryAsync(client, all[next++ % (uint)all.Length], stop));
                return;
            }

            using (client)
                client.LingerState = new LingerOption(enable: true, seconds: 0);
        }, stop);
        await Task.WhenAll(open).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task CarryAsync(Socket client, IPEndPoint destination, CancellationToken stop)
    {
        using (client)
        {
            using var server = await host.CreateAsync(destination.AddressFamily, SocketType.Stream);
            using var broken = CancellationTokenSource.CreateLinkedTokenSource(stop);
            try
            {
                client.NoDelay = server.NoDelay = true;
                client.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
                await server.ConnectAsync(destination, stop);
                await Task.WhenAll(CopyAsync(client, server, broken), CopyAsync(server, client, broken));
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                // One side has broken the connection. The other one gets a reset, as it would without the relay.
                client.LingerState = server.LingerState = new LingerOption(enable: true, seconds: 0);
            }
        }
    }

    /// <param name="broken">A failure cancels it, which ends the other direction too.</param>
    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource broken)
    {
        try
        {
            bool isOpen;
            do
                isOpen = await CopyOnceAsync(from, to, broken.Token);
            while (isOpen);
            to.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            await broken.CancelAsync();
            throw;
        }
    }

    /// <summary>Waits for data without a buffer, so that an idle connection has none. Returns false at the end of the data.</summary>
    private static async ValueTask<bool> CopyOnceAsync(Socket from, Socket to, CancellationToken stop)
    {
        await from.ReceiveAsync(Memory<byte>.Empty, stop);
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            var count = await from.ReceiveAsync(buffer, stop);
            for (var sent = 0; sent < count;)
                sent += await to.SendAsync(buffer.AsMemory(sent, count - sent), stop);
            return count > 0;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
