using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>An HTTP server on loopback in the place of a task.</summary>
internal sealed class FakeTask(HttpHost host, RouteBackend backend) : IAsyncDisposable
{
    internal RouteBackend Backend => backend;

    /// <summary>Responds with its name and the target, then the headers and the body, each on a line.</summary>
    internal static Task<FakeTask> EchoAsync(string name = "task", BackendProtocol protocol = BackendProtocol.Http) => StartAsync(
        async http =>
        {
            using var reader = new StreamReader(http.Request.Body);
            var headers = string.Concat(http.Request.Headers.Select(header => $"{header.Key}: {header.Value}\n"));
            var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            var text = Encoding.Latin1.GetBytes($"{name} {target}\n{headers}{await reader.ReadToEndAsync()}");
            http.Response.ContentLength = text.Length;
            await http.Response.Body.WriteAsync(text);
        },
        protocol);

    internal static async Task<FakeTask> StartAsync(RequestDelegate handle, BackendProtocol protocol = BackendProtocol.Http)
    {
        ListenOptions? listening = null;
        var host = await HttpHost.StartAsync(
            kestrel =>
            {
                (kestrel.Limits.MaxRequestBodySize, kestrel.Limits.MinRequestBodyDataRate) = (null, null);
                kestrel.RequestHeaderEncodingSelector = _ => Encoding.Latin1;
                kestrel.Listen(IPAddress.Loopback, 0, endpoint => Configure(listening = endpoint, protocol));
            },
            handle, NullLoggerFactory.Instance, CancellationToken.None);
        return new(host, new() { Address = "127.0.0.1", Port = listening!.IPEndPoint!.Port });
    }

    public ValueTask DisposeAsync() => host.DisposeAsync();

    private static void Configure(ListenOptions endpoint, BackendProtocol protocol)
    {
        endpoint.Protocols = protocol == BackendProtocol.H2c ? HttpProtocols.Http2 : HttpProtocols.Http1;
        if (protocol != BackendProtocol.Https)
            return;
        var pem = TestProxy.Certificate("task");
        var certificate = X509Certificate2.CreateFromPem(pem.Chain, pem.Key);
        endpoint.UseTls(() => new(new() { ServerCertificate = certificate }, () => null), TimeProvider.System, NullLogger.Instance);
    }
}

/// <summary>A port whose connections a test handles by hand. It refuses them until <see cref="Listen"/>.</summary>
internal sealed class RawTask : IDisposable
{
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    internal RawTask() => socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    internal RouteBackend Backend => new() { Address = "127.0.0.1", Port = ((IPEndPoint)socket.LocalEndPoint!).Port };

    internal bool HasPending => socket.Poll(0, SelectMode.SelectRead);

    internal RawTask Listen()
    {
        socket.Listen();
        return this;
    }

    /// <summary>Accepts a connection, and reads it up to the given text.</summary>
    internal async Task<Socket> AcceptAsync(string until, CancellationToken stop)
    {
        var accepted = await socket.AcceptAsync(stop);
        var (text, buffer) = ("", new byte[4096]);
        while (!text.Contains(until, StringComparison.Ordinal))
        {
            var count = await accepted.ReceiveAsync(buffer, stop);
            Assert.NotEqual(0, count);
            text += Encoding.Latin1.GetString(buffer, 0, count);
        }

        return accepted;
    }

    public void Dispose() => socket.Dispose();
}
