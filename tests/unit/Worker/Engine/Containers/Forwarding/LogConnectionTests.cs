using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Forwarding;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Forwarding;

/// <summary>Connections over TLS, to a receiver of the test's own on the loopback.</summary>
public sealed class LogConnectionTests : IDisposable
{
    private static readonly CertificateAuthority Authority = CertificateAuthority.Create(Now.AddDays(-1));

    private readonly string directory = Directory.CreateTempSubdirectory("orch-unit-tls-").FullName;
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource timeout = new(TimeSpan.FromMinutes(1), TimeProvider.System);

    public LogConnectionTests() => listener.Start();

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public void Dispose()
    {
        listener.Dispose();
        timeout.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public async Task Both_sides_show_a_certificate_and_a_connection_that_the_receiver_closed_is_opened_again()
    {
        var own = Give("host-1");
        using var connection = Connect(
            new LogTls { Authority = Path.Combine(directory, "ca.pem"), Certificate = own.Certificate, Key = own.Key });
        foreach (var line in (string[])["one\n", "two\n"])
        {
            var received = ReceiveAsync(certificateIsNeeded: true);
            await connection.SendAsync([Encoding.UTF8.GetBytes(line)], expectedAck: default, timeout.Token);
            Assert.Equal(("CN=host-1", line), await received);
            while (connection.IsOpen)
                await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
        }
    }

    [Fact]
    public async Task A_receiver_of_an_unknown_CA_gets_lines_only_if_its_certificate_is_not_to_be_checked()
    {
        var refused = ReceiveAsync(certificateIsNeeded: false);
        using (var careful = Connect(new LogTls()))
            await Assert.ThrowsAsync<AuthenticationException>(() =>
                careful.SendAsync(["one\n"u8.ToArray()], expectedAck: default, timeout.Token));
        Assert.Equal("", await LineAsync(refused));

        var received = ReceiveAsync(certificateIsNeeded: false);
        using var careless = Connect(new LogTls { SkipVerify = true });
        await careless.SendAsync(["one\n"u8.ToArray()], expectedAck: default, timeout.Token);
        Assert.Equal(("", "one\n"), await received);
    }

    [Fact]
    public void A_file_that_cannot_be_used_is_named_with_its_option()
    {
        var failure = Assert.Throws<IOException>(() => new LogTls { Authority = Path.Combine(directory, "none.pem") }.Read("log"));
        Assert.StartsWith($"syslog-tls-ca-cert {directory}/none.pem cannot be used: ", failure.Message, StringComparison.Ordinal);
    }

    private LogConnection Connect(LogTls tls) =>
        new(new LogAddress(LogAddress.Tls, "localhost", ((IPEndPoint)listener.LocalEndpoint).Port, ""), tls, TimeProvider.System);

    /// <summary>
    /// Takes one connection and one line, and closes the connection. Returns the name in the client's certificate, and the line.
    /// </summary>
    private async Task<(string Client, string Line)> ReceiveAsync(bool certificateIsNeeded)
    {
        var files = Give("localhost");
        using var certificate = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key);
        using var client = await listener.AcceptTcpClientAsync(timeout.Token);
        await using var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = certificate,
            ClientCertificateRequired = certificateIsNeeded,
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null || !certificateIsNeeded,
        }, timeout.Token);
        var buffer = new byte[100];
        var count = await stream.ReadAsync(buffer, timeout.Token);
        return (stream.RemoteCertificate?.Subject ?? "", Encoding.UTF8.GetString(buffer, 0, count));
    }

    /// <summary>
    /// The line that came, or an empty text. To a receiver whose certificate was refused, the end of the connection can look like an error
    /// or like an ordinary end.
    /// </summary>
    private static async Task<string> LineAsync(Task<(string Client, string Line)> receiving)
    {
        try
        {
            return (await receiving).Line;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return "";
        }
    }

    private (string Certificate, string Key) Give(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Authority.IssueFor(name, key, [name], Now.AddHours(-1), TimeSpan.FromDays(1));
        File.WriteAllText(Path.Combine(directory, "ca.pem"), Authority.CertificatePem);
        var (one, two) = (Path.Combine(directory, $"{name}.pem"), Path.Combine(directory, $"{name}.key"));
        File.WriteAllText(one, certificate.ExportCertificatePem());
        File.WriteAllText(two, key.ExportPkcs8PrivateKeyPem());
        return (one, two);
    }
}
