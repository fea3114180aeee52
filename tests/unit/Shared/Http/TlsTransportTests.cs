using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>A server sends a file over TLS, on a socket of the kernel.</summary>
public sealed class TlsTransportTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-send").FullName;
    private readonly byte[] content = RandomNumberGenerator.GetBytes(3_012_345);
    private readonly SemaphoreSlim ended = new(0);
    private HttpHost host = null!;

    private string Address => Path.Combine(folder, "socket");

    public async ValueTask InitializeAsync()
    {
        var file = Path.Combine(folder, "file");
        await File.WriteAllBytesAsync(file, content);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = SslStreamCertificateContext.Create(
            new CertificateRequest("CN=server", key, HashAlgorithmName.SHA256).CreateSelfSigned(
                DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200)),
            null, offline: true);
        host = await HttpHost.StartAsync(
            server => server.ListenUnixSocket(Address, endpoint => endpoint.UseTls(
                () => new(new() { ServerCertificateContext = certificate }, () => null), TimeProvider.System, NullLogger.Instance)),
            async http =>
            {
                try
                {
                    var from = long.Parse(http.Request.Path.Value!.TrimStart('/'), System.Globalization.CultureInfo.InvariantCulture);
                    http.Response.ContentLength = content.Length - from;
                    await using var open = File.OpenRead(file);
                    await http.Response.SendAsync(open, from, content.Length, http.RequestAborted);
                }
                finally
                {
                    ended.Release();
                }
            },
            NullLoggerFactory.Instance, TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(new(canceled: true));
        await host.DisposeAsync();
        ended.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(3_012_344)]
    public async Task Every_byte_arrives_also_at_a_client_that_reads_late(int from)
    {
        using var client = Client();
        using var late = await client.GetAsync(
            new Uri($"https://server/{from}"), HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
        Assert.Equal(
            content[from..], await client.GetByteArrayAsync(new Uri($"https://server/{from}"), TestContext.Current.CancellationToken));
        Assert.Equal(content[from..], await late.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task The_server_stops_when_the_client_is_gone()
    {
        using (var client = Client())
            (await client.GetAsync(
                new Uri("https://server/0"), HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken)).Dispose();
        Assert.True(await ended.WaitAsync(TestTimeout.Default, TestContext.Current.CancellationToken));
    }

    private HttpClient Client() => new(new SocketsHttpHandler
    {
        SslOptions = new() { RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null },
        ConnectCallback = async (_, stop) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Address), stop);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });
}
