using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

/// <summary>A session with a registry on loopback that has TLS and names a token service without it.</summary>
public sealed class RegistrySessionTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-certs").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task A_login_is_not_sent_to_a_token_service_without_encryption() => Assert.Matches(
        @"wants the login at http://localhost:\d+, which is not encrypted", await FailureAsync(["localhost"]));

    [Fact]
    public async Task A_clients_certificate_of_the_registrys_CA_is_not_accepted_from_a_server() =>
        Assert.Contains("failed certificate verification", await FailureAsync([]), StringComparison.Ordinal);

    [Fact]
    public async Task A_single_attempt_is_made_once()
    {
        var (settings, calls) = (new RegistryClientSettings { Attempts = 1 }, 0);
        using var session = new RegistrySession(
            new("localhost:1", new("http://localhost:1/"), Verified: true), [], RegistryAuth.Anonymous, settings);

        await Assert.ThrowsAsync<ImageException>(async () => await settings.UntilReached.ExecuteAsync(CallAsync, Stop));

        Assert.Equal(1, calls);

        ValueTask CallAsync(CancellationToken stop)
        {
            calls++;
            return new(session.PingAsync(stop));
        }
    }

    /// <param name="hosts">Of the server's certificate; empty: it is a client's, whose common name is the host.</param>
    private async Task<string> FailureAsync(string[] hosts)
    {
        var now = TimeProvider.System.GetUtcNow();
        var authority = CertificateAuthority.Create(now);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = authority.IssueFor("localhost", key, hosts, now, TimeSpan.FromDays(1));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var name = $"localhost:{((IPEndPoint)listener.LocalEndpoint).Port}";
        var trusted = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
        await File.WriteAllTextAsync(Path.Combine(trusted, "ca.crt"), authority.CertificatePem, Stop);
        var serving = ServeAsync(listener, certificate, name);
        using var session = new RegistrySession(
            new(name, new($"https://{name}/"), Verified: true), [], new RegistryAuth { Username = "ann", Password = "secret" },
            new() { Options = new() { CertificateRoots = [folder] } });

        var failure = await Assert.ThrowsAsync<ImageException>(() => session.PingAsync(Stop));

        await serving;
        return failure.Message;
    }

    private static async Task ServeAsync(TcpListener listener, X509Certificate2 certificate, string name)
    {
        using var client = await listener.AcceptTcpClientAsync(Stop);
        await using var tls = new SslStream(client.GetStream());
        try
        {
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = certificate }, Stop);
            _ = await tls.ReadAtLeastAsync(new byte[4096], 1, cancellationToken: Stop);
            await tls.WriteAsync(
                System.Text.Encoding.ASCII.GetBytes(
                    $"HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: Bearer realm=\"http://{name}/token\"\r\nContent-Length: 0\r\n\r\n"),
                Stop);
        }
        catch (Exception refused) when (refused is AuthenticationException or IOException)
        {
            // The client has refused the certificate. The test checks its message.
        }
    }
}
