using System.IO.Pipelines;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Http;

/// <summary>The options and the result of one handshake of a server.</summary>
/// <param name="Options">Created for this handshake, so that renewed certificates are used.</param>
/// <param name="Peer">Returns what the handshake showed about the client. Called after the handshake.</param>
public sealed record TlsHandshake(SslServerAuthenticationOptions Options, Func<IPeerFeature?> Peer);

/// <summary>TLS for an endpoint. Kestrel's own TLS needs ASP.NET's dependency injection, which this server does not have.</summary>
public static class TlsEndpoint
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static void UseTls(this ListenOptions endpoint, Func<TlsHandshake> begin, TimeProvider time, ILogger log) =>
        endpoint.Use(next => async connection =>
    {
        var handshake = begin();
        var plain = connection.Transport;
        var transport = new HandshakeStream(TlsTransport.Create(connection));
        var tls = new SslStream(transport, leaveInnerStreamOpen: true);
        await using (tls)
        {
            if (!await HandshakeAsync(stop => transport.AuthenticateAsync(tls, handshake.Options, stop), connection, time, log))
                return;
            connection.Features.Set<ITlsConnectionFeature>(new Tls(tls));
            connection.Features.Set<ITlsApplicationProtocolFeature>(new Alpn(tls.NegotiatedApplicationProtocol));
            if (handshake.Peer() is { } peer)
                connection.Features.Set(peer);
            var secured = new Pipes(tls);
            connection.Transport = secured;
            try
            {
                await next(connection);
            }
            finally
            {
                await secured.Output.CompleteAsync();
                await secured.Input.CompleteAsync();
                connection.Transport = plain;
            }

            if (await CloseAsync(tls) && connection.Features.Get<IHijackFeature>() is { IsTaken: true })
                await DrainAsync(plain.Input);
        }
    });

    private static async Task<bool> HandshakeAsync(
        Func<CancellationToken, Task> handshake, ConnectionContext connection, TimeProvider time, ILogger log)
    {
        using var deadline = new Deadline(Timeout, time, connection.ConnectionClosed);
        try
        {
            await handshake(deadline.Token);
            return true;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException or OperationCanceledException
            or InvalidOperationException)
        {
            log.HandshakeFailed(connection.RemoteEndPoint?.ToString() ?? "",
                deadline.HasPassed ? "it took too long" : (failure.InnerException ?? failure).Message);
            return false;
        }
    }

    /// <summary>False if the client has already disconnected.</summary>
    private static async Task<bool> CloseAsync(SslStream tls)
    {
        try
        {
            await tls.ShutdownAsync(); // close_notify tells the client that it has received everything
            return true;
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>
    /// Waits for the client to close the connection, and drops what it still sends. Closing a TCP socket that holds unread bytes sends a
    /// reset, which destroys data that is still on its way to the client: the end of a program's output would be lost because the program
    /// did not read its input.
    /// </summary>
    private static async Task DrainAsync(PipeReader input)
    {
        try
        {
            while (true)
            {
                var read = await input.ReadAsync();
                input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted || read.IsCanceled)
                    return;
            }
        }
        catch (Exception gone) when (gone is IOException or SocketException or OperationCanceledException)
        {
            // The connection is reset or has timed out, or the daemon stops.
        }
    }

    private sealed class Pipes(SslStream tls) : IDuplexPipe
    {
        public PipeReader Input { get; } = PipeReader.Create(
            tls, new StreamPipeReaderOptions(bufferSize: 16 << 10, minimumReadSize: 4 << 10, leaveOpen: true));

        public PipeWriter Output { get; } = PipeWriter.Create(
            tls, new StreamPipeWriterOptions(minimumBufferSize: 16 << 10, leaveOpen: true));
    }

    private sealed class Alpn(SslApplicationProtocol protocol) : ITlsApplicationProtocolFeature
    {
        public ReadOnlyMemory<byte> ApplicationProtocol { get; } = protocol.Protocol;
    }

    private sealed class Tls(SslStream tls) : ITlsConnectionFeature
    {
        public X509Certificate2? ClientCertificate { get; set; } = tls.RemoteCertificate as X509Certificate2;

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);
    }
}
