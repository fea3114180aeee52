using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Ports;

/// <summary>A bound socket, and the relay of its clients. Disposing it ends their connections.</summary>
internal sealed class RelayedSocket(Socket socket, HostSockets host, LoopServices services) : IAsyncDisposable
{
    private readonly CancellationTokenSource stop = new();
    private volatile IPEndPoint[] destinations = [];
    private Task? relaying;

    internal IPEndPoint Address { get; } = (IPEndPoint)socket.LocalEndPoint!;

    /// <summary>Without destinations, connections are reset and datagrams are dropped.</summary>
    internal void RelayTo(IPEndPoint[] all)
    {
        destinations = all;
        if (relaying is not null)
            return;
        var work = new LoopWork("relay", services.Time, services.Log);
        if (socket.SocketType == SocketType.Stream)
            relaying = new TcpRelay(socket, host, () => destinations).RunAsync(work, stop.Token);
        else if (all.Length > 0) // a relay of datagrams has a large buffer, which most ports never need
            relaying = new UdpRelay(socket, host, () => destinations).RunAsync(work, stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        if (socket.SocketType == SocketType.Stream)
            StopListening();
        socket.Dispose();
        await (relaying ?? Task.CompletedTask);
        stop.Dispose();
    }

    /// <summary>A child of the shim has a copy of the descriptor until its exec, so closing it may not free the port.</summary>
    private void StopListening()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.NotConnected)
        {
            // It has stopped already, as after "ss --kill".
        }
    }
}
