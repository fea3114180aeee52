using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Clients inside namespaces.</summary>
internal static class NamespaceClient
{
    /// <summary>Only there so that a broken test ends.</summary>
    internal static readonly TimeSpan Deadline = TestTimeout.Default;

    /// <summary>Sends a line to a TCP server, and returns its response.</summary>
    internal static async Task<string> FetchAsync(string ns, string address, int port)
    {
        using var sockets = new HostSockets(ns);
        var target = IPAddress.Parse(address);
        using var socket = await sockets.CreateAsync(target.AddressFamily, SocketType.Stream);
        using var deadline = new CancellationTokenSource(Deadline);
        await socket.ConnectAsync(new IPEndPoint(target, port), deadline.Token);
        await socket.SendAsync("hello\n"u8.ToArray(), deadline.Token);
        return await ReadToEndAsync(socket, deadline.Token);
    }

    /// <summary>Sends a datagram and returns the reply.</summary>
    internal static async Task<byte[]> AskAsync(string ns, string address, int port, byte[] question)
    {
        using var sockets = new HostSockets(ns);
        var target = IPAddress.Parse(address);
        using var socket = await sockets.CreateAsync(target.AddressFamily, SocketType.Dgram);
        using var deadline = new CancellationTokenSource(Deadline);
        await socket.ConnectAsync(new IPEndPoint(target, port), deadline.Token);
        await socket.SendAsync(question, deadline.Token);
        var buffer = new byte[65535];
        return buffer[..await socket.ReceiveAsync(buffer, deadline.Token)];
    }

    internal static async Task<string> ReadToEndAsync(Socket socket, CancellationToken stop)
    {
        var text = new StringBuilder();
        var buffer = new byte[1024];
        while (await socket.ReceiveAsync(buffer, stop) is var count && count > 0)
            text.Append(Encoding.UTF8.GetString(buffer, 0, count));
        return text.ToString();
    }
}

/// <summary>A TCP or UDP server inside a namespace. It responds with its name and the client's address.</summary>
internal sealed class NamespaceServer : IAsyncDisposable
{
    private readonly HostSockets sockets;
    private readonly Socket socket;
    private readonly Task running;

    private NamespaceServer(HostSockets sockets, Socket socket, Task running) =>
        (this.sockets, this.socket, this.running) = (sockets, socket, running);

    internal static async Task<NamespaceServer> StartAsync(
        string ns, int port, string name, PortProtocol protocol = PortProtocol.Tcp, string address = "0.0.0.0")
    {
        var made = new HostSockets(ns);
        var bound = await BindAsync(made, protocol, IPAddress.Parse(address), port);
        return new NamespaceServer(made, bound, protocol == PortProtocol.Tcp ? AcceptAsync(bound, name) : EchoAsync(bound, name));
    }

    public async ValueTask DisposeAsync()
    {
        socket.Dispose();
        await running;
        sockets.Dispose();
    }

    /// <summary>A child process of another test holds a copy of each socket until its exec, also of one that was just closed.</summary>
    private static async Task<Socket> BindAsync(HostSockets sockets, PortProtocol protocol, IPAddress address, int port)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await sockets.BindAsync(protocol, address, port);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse && attempt < 20)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, TestContext.Current.CancellationToken);
            }
        }
    }

    private static async Task AcceptAsync(Socket socket, string name)
    {
        var handlers = new List<Task>();
        try
        {
            while (true)
                handlers.Add(RespondAsync(await socket.AcceptAsync(), name));
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // Stopped.
        }

        await Task.WhenAll(handlers);
    }

    private static async Task RespondAsync(Socket client, string name)
    {
        using (client)
        {
            using var deadline = new CancellationTokenSource(NamespaceClient.Deadline);
            await client.ReceiveAsync(new byte[1024], deadline.Token);
            await client.SendAsync(Encoding.UTF8.GetBytes($"{name} {((IPEndPoint)client.RemoteEndPoint!).Address}"), deadline.Token);
            client.Shutdown(SocketShutdown.Both);
        }
    }

    private static async Task EchoAsync(Socket socket, string name)
    {
        try
        {
            var buffer = new byte[2048];
            while (true)
            {
                var from = await socket.ReceiveFromAsync(buffer, socket.LocalEndPoint!);
                await socket.SendToAsync(Encoding.UTF8.GetBytes(name), from.RemoteEndPoint);
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // Stopped.
        }
    }
}
