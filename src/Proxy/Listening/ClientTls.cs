using System.Globalization;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Orchestrator.Proxy.Tcp;

namespace Orchestrator.Proxy.Listening;

/// <summary>TLS on a client's connection, with the certificate of the server name that the client asks for.</summary>
internal sealed class ClientTls : IDuplexPipe, ITlsConnectionFeature, ITlsApplicationProtocolFeature, IAsyncDisposable
{
    private static readonly List<SslApplicationProtocol> Protocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];

    /// <summary>A fatal alert unrecognized_name (RFC 6066, section 3), which <see cref="SslStream"/> cannot send.</summary>
    private static readonly byte[] UnrecognizedName = [21, 3, 3, 0, 2, 2, 112];

    private static readonly StreamPipeReaderOptions Reading = new(leaveOpen: true);
    private static readonly StreamPipeWriterOptions Writing = new(minimumBufferSize: 16 << 10, leaveOpen: true);

    private readonly ConnectionContext connection;
    private readonly IDuplexPipe plain;
    private readonly RecordStream records;
    private readonly SslStream tls;

    internal ClientTls(ConnectionContext connection)
    {
        (this.connection, plain) = (connection, connection.Transport);
        tls = new(records = new(connection));
        (Input, Output) = (PipeReader.Create(tls, Reading), PipeWriter.Create(tls, Writing));
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public ReadOnlyMemory<byte> ApplicationProtocol => tls.NegotiatedApplicationProtocol.Protocol;

    public X509Certificate2? ClientCertificate { get; set; }

    internal bool IsHttp2 => tls.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2;

    /// <summary>For a TCP route, in place of the pipes. A write needs a flush, and shows its failure only in <see cref="IsCut"/>.</summary>
    internal SslStream Stream => tls;

    /// <inheritdoc cref="RecordStream.IsCut"/>
    internal bool IsCut => records.IsCut;

    /// <inheritdoc cref="RecordStream.HasBacklog"/>
    internal bool HasBacklog => records.HasBacklog;

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);

    /// <summary>A name without a certificate fails here, and leaves nothing behind.</summary>
    internal async Task HandshakeAsync(ClientConnection client, ServedTable table, DateTimeOffset now, CancellationToken stop)
    {
        await tls.AuthenticateAsServerAsync(SelectAsync, null, stop);
        connection.Features.Set<ITlsConnectionFeature>(this);
        connection.Features.Set<ITlsApplicationProtocolFeature>(this);
        connection.Transport = this;

        async ValueTask<SslServerAuthenticationOptions> SelectAsync(
            SslStream stream, SslClientHelloInfo hello, object? state, CancellationToken token)
        {
            client.ServerName = ToPunycode(hello.ServerName.TrimEnd('.')).ToLowerInvariant();
            var (port, settings) = (client.LocalPort ?? 0, table.Settings);
            client.TcpRoute = table.Routes.FindTcp(client.ServerName, port, settings);
            var isServed = client.TcpRoute is not null || port == settings.HttpsPort;
            client.Certificate = isServed ? table.FindCertificate(client.ServerName, client.Peer, now) : null;
            if (client.Certificate?.Load() is { } context)
            {
#pragma warning disable CA5398 // The host's OpenSSL may allow older versions.
                return new()
                {
                    ServerCertificateContext = context, AllowRenegotiation = false,

                    // The proxy cannot know which protocols the task of a TCP route speaks, so it chooses none of the client's.
                    ApplicationProtocols = client.TcpRoute is null ? Protocols : null,
                    EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                };
#pragma warning restore CA5398
            }

            await records.WriteAsync(UnrecognizedName, token);
            throw new AuthenticationException("the server name has no certificate");
        }
    }

    /// <summary>Ends the proxy's direction in TLS and in TCP. The client can still send.</summary>
    internal async Task EndSendingAsync()
    {
        await tls.ShutdownAsync();
        await tls.FlushAsync();
        connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.EndSending();
    }

    /// <summary>Sends close_notify, by which a client tells the end of a response without a length from a cut.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await Input.CompleteAsync();
            await Output.CompleteAsync();
            if (tls.IsAuthenticated)
                await tls.ShutdownAsync();
            await tls.FlushAsync();
        }
        catch (Exception gone)
            when (gone is IOException or InvalidOperationException or NotSupportedException or OperationCanceledException)
        {
            // The client has closed the connection, or it was aborted within a write.
        }

        connection.Transport = plain;
        await tls.DisposeAsync();
    }

    /// <summary>Clients send an international name in Punycode, as routes have it. <see cref="SslStream"/> has decoded it.</summary>
    private static string ToPunycode(string name)
    {
        try
        {
            return Ascii.IsValid(name) ? name : new IdnMapping { AllowUnassigned = true }.GetAscii(name);
        }
        catch (ArgumentException)
        {
            return name; // no route has it
        }
    }
}
