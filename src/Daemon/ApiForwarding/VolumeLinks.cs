using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// The connections between the volume agents of two nodes. One HTTP request on the cluster port turns a connection into a plain stream, so
/// that a copy pays for nothing but TLS.
/// </summary>
internal static class VolumeLinks
{
    private const string Path = "/orch/volume-peer";

    private static readonly byte[] Request = Encoding.ASCII.GetBytes($"GET {Path} HTTP/1.1\r\nHost: orch\r\n\r\n");
    private static readonly byte[] Accepted = "HTTP/1.1 101 Switching Protocols\r\n\r\n"u8.ToArray();

    /// <summary>For connecting, the TLS handshake and the request. A node that copies volumes may be busy.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    internal static bool Handles(HttpRequest request) => request.Path == Path;

    /// <exception cref="IOException">The node does not respond, refuses, or is not the expected one.</exception>
    internal static async Task<Stream> ConnectAsync(RpcConnect connect, TimeProvider time, CancellationToken stop)
    {
        using var deadline = new Deadline(ConnectTimeout, time, stop);
        try
        {
            return await UpgradeAsync(await connect(deadline.Token), deadline.Token);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new IOException($"the other node does not answer within {ConnectTimeout.TotalSeconds:0} seconds", e);
        }
        catch (Exception failure) when (failure is IOException or SocketException or AuthenticationException)
        {
            throw new IOException($"the other node can't be reached: {failure.GetBaseException().Message}", failure);
        }
    }

    /// <summary>Takes the connection of an admitted call over.</summary>
    internal static async Task ServeAsync(HttpContext http, Func<Stream, CancellationToken, Task> serve)
    {
        var taken = http.Features.GetRequiredFeature<IHijackFeature>().Take();
        await taken.SendHeadAsync(Accepted);
        var stream = taken.OpenStream(out var closed);
        await using (stream)
            await serve(stream, taken.Stopping);
        await closed;
    }

    private static async Task<Stream> UpgradeAsync(Stream stream, CancellationToken stop)
    {
        try
        {
            await stream.WriteAsync(Request, stop);
            var head = new byte[Accepted.Length];
            await stream.ReadExactlyAsync(head, stop);
            return head.AsSpan().SequenceEqual(Accepted)
                ? stream
                : throw new IOException($"it responds with '{Encoding.ASCII.GetString(head).Split('\r')[0]}'; its log says why");
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }
}
