using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>Relays connections to the destinations in turn, including half-closed ones. Resets them if it has no destination.</summary>
internal sealed class TcpRelay(Socket listener, HostSockets host, Func<IPEndPoint[]> destinations)
{
    private const int BufferBytes = 16 * 1024;

    private uint turn;

    internal async Task RunAsync(LoopWork work, CancellationToken stop)
    {
        var open = new List<Task>();
        await work.ForeverAsync($"accepting a connection to {listener.LocalEndPoint}", async () =>
        {
            var client = await listener.AcceptAsync(stop);
            open.RemoveAll(carrying => carrying.IsCompleted);
            if (destinations() is [_, ..] all)
            {
                open.Add(CarryAsync(client, all[turn++ % (uint)all.Length], stop));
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
            try
            {
                client.NoDelay = server.NoDelay = true;
                await server.ConnectAsync(destination, stop);
                await Task.WhenAll(CopyAsync(client, server, stop), CopyAsync(server, client, stop));
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                // One side has broken the connection. The other one gets a reset, as it would without the relay.
                client.LingerState = server.LingerState = new LingerOption(enable: true, seconds: 0);
            }
        }
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationToken stop)
    {
        var buffer = new byte[BufferBytes];
        while (await from.ReceiveAsync(buffer, stop) is var count && count > 0)
        {
            var sent = 0;
            while (sent < count)
                sent += await to.SendAsync(buffer.AsMemory(sent, count - sent), stop);
        }

        to.Shutdown(SocketShutdown.Send);
    }
}
