using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Proxy;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>A proxy with one TCP route, whose task a test plays by hand.</summary>
internal sealed class TcpScene(TestProxy proxy, HttpRoute route) : IAsyncDisposable
{
    internal const string Host = "mqtt.test";

    private readonly List<IDisposable> opened = [];

    internal TestProxy Proxy => proxy;

    internal HttpRoute Route => route;

    internal RawTask Broker { get; } = new RawTask().Listen();

    internal int Port => proxy.Config.FindTlsPort(route);

    internal static async Task<TcpScene> StartAsync(TcpPort port = TcpPort.Own, Func<ProxyOptions, ProxyOptions>? change = null)
    {
        var proxy = await TestProxy.StartAsync(change);
        var published = port == TcpPort.Own ? proxy.Reserve() : (int?)null;
        var scene = new TcpScene(proxy, new() { Host = Host, Protocol = BackendProtocol.Tcp, Published = published });
        await scene.ServeAsync("broker", scene.Route, scene.Broker.Backend);
        return scene;
    }

    /// <summary>Also gives the route's host a new certificate.</summary>
    internal Task ServeAsync(string service, HttpRoute served, params RouteBackend[] backends) => proxy.ApplyAsync(new()
    {
        Routes = [new() { ServiceId = new(service), ServiceName = service, Tcp = [served] }],
        Backends = [new() { ServiceId = new(service), Backends = backends }], Certificates = [TestProxy.Certificate(served.Host)],
    });

    /// <param name="first">Sent before the handshake.</param>
    internal async Task<SslStream> HandshakeAsync(string serverName = Host, int? port = null, byte[]? first = null)
    {
        var client = await proxy.HandshakeAsync(serverName, first, port ?? Port);
        opened.Add(client);
        return client;
    }

    internal async Task<(SslStream Client, Socket Task)> ConnectAsync(string serverName = Host, RawTask? task = null, int? port = null)
    {
        var client = await HandshakeAsync(serverName, port);
        return (client, await AcceptAsync(task));
    }

    internal async Task<Socket> AcceptAsync(RawTask? task = null)
    {
        var accepted = await (task ?? Broker).AcceptAsync("", proxy.Deadline);
        opened.Add(accepted);
        return accepted;
    }

    /// <summary>Asserts that a message passes in each direction, the task's first.</summary>
    internal async Task TalkAsync((SslStream Client, Socket Task) connection)
    {
        var greeting = new byte[5];
        await connection.Task.SendAsync("hello"u8.ToArray(), proxy.Deadline);
        await connection.Client.ReadExactlyAsync(greeting, proxy.Deadline);
        Assert.Equal("hello", Encoding.ASCII.GetString(greeting));
        await connection.Client.WriteAsync("ping"u8.ToArray(), proxy.Deadline);
        Assert.Equal("ping", await proxy.ReadUntilAsync(connection.Task, "ping"));
    }

    /// <summary>All that the client gets until the proxy closes its connection.</summary>
    internal Task<string> ReadToEndAsync(SslStream client) => proxy.SendAsync("", client);

    public async ValueTask DisposeAsync()
    {
        opened.ForEach(connection => connection.Dispose());
        Broker.Dispose();
        await proxy.DisposeAsync();
    }
}

/// <summary>The two kinds of port have different transports.</summary>
public enum TcpPort
{
    Own,
    Https,
}
