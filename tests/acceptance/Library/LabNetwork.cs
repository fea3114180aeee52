using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>This process as a client in the network namespace of a lab's switch, host or container.</summary>
internal sealed record LabNetwork(string NamespacePath)
{
    internal TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For HTTPS. The certificate must have the name in the header <c>Host</c>.</summary>
    internal X509ChainPolicy? Trust { get; init; }

    /// <param name="host">The header <c>Host</c>, if it is not the address.</param>
    internal async Task<string> GetAsync(string url, string? host = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { Host = host } };
        return await SendAsync(request);
    }

    /// <summary>Sends the request once, on a connection of its own. It must succeed. Returns the trimmed body.</summary>
    internal async Task<string> SendAsync(HttpRequestMessage request)
    {
        var server = new IPEndPoint(IPAddress.Parse(request.RequestUri!.Host), request.RequestUri.Port);
        var connections = 0;
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = Trust },
            // The handler would repeat a request whose connection closes without a response, and so hide the failure.
            ConnectCallback = async (_, stop) => ++connections == 1
                ? new NetworkStream(await ConnectAsync(server, SocketType.Stream, stop), ownsSocket: true)
                : throw new IOException("the connection was closed without a response"),
        };
        using var http = new HttpClient(handler) { Timeout = Timeout, DefaultRequestHeaders = { ConnectionClose = true } };
        using var response = await http.SendAsync(request);
        return (await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync()).Trim();
    }

    /// <summary>Starts two clients that repeat the request.</summary>
    internal Repeater Repeat(string url, string? host = null) => new(_ => GetAsync(url, host), pause: 0.05, connections: 2) { Name = url };

    /// <summary>The different responses to a number of requests, sorted.</summary>
    internal async Task<string[]> SampleAsync(int requests, string url, string? host = null)
    {
        SortedSet<string> responses = new(StringComparer.Ordinal);
        for (var sent = 0; sent < requests; sent++)
            responses.Add(await GetAsync(url, host));
        return [.. responses];
    }

    /// <summary>Sends one message, and returns the first bytes that come back.</summary>
    internal async Task<byte[]> ExchangeAsync(string server, SocketType type, byte[] message)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        using var socket = await ConnectAsync(IPEndPoint.Parse(server), type, timeout.Token);
        await socket.SendAsync(message, timeout.Token);
        var response = new byte[ushort.MaxValue];
        var length = await socket.ReceiveAsync(response, timeout.Token);
        return response[..length];
    }

    internal async Task<Socket> ConnectAsync(IPEndPoint server, SocketType type, CancellationToken stop)
    {
        using var thread = new NamespaceThread("lab client");
        var socket = await thread.RunAsync(() => CreateSocket(server.AddressFamily, type));
        try
        {
            await socket.ConnectAsync(server, stop);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The thread goes back, because it may start a thread of the pool, which inherits its namespace.</summary>
    private Socket CreateSocket(AddressFamily family, SocketType type)
    {
        using var own = Namespaces.OpenCurrent();
        using var target = Namespaces.Open(NamespacePath);
        Namespaces.EnterNetwork(target);
        try
        {
            return new Socket(family, type, ProtocolType.Unspecified);
        }
        finally
        {
            Namespaces.EnterNetwork(own);
        }
    }
}
