using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Client;
using Orchestrator.Daemon;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Unit.Daemon;

public sealed class ApiTlsTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly CertificateAuthority authority = CertificateAuthority.Create(Now.AddYears(-1));
    private readonly string folder = Directory.CreateTempSubdirectory("orch-tls").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void TCP_is_refused_without_certificates_and_certificates_without_TCP()
    {
        Assert.Equal(["--host"], Where(new() { Hosts = ["tcp://0.0.0.0:2376"] }));
        Assert.Equal(["--host"], Where(new() { Hosts = ["tcp://0.0.0.0:2376"], TlsAuthority = "a", TlsCertificate = "b", TlsKey = "c" }));
        Assert.Equal(["--tlscacert", "--tlscert", "--tlskey"], Where(new() { Hosts = ["tcp://0.0.0.0:2376"], TlsVerify = true }));
        Assert.Equal(["--tlskey", "--tlsverify"], Where(new() { Hosts = ["unix:///a.sock"], TlsVerify = true, TlsKey = "c" }));
        Assert.Equal(["--host", "--host", "--tlskey"],
            Where(new() { Hosts = ["tcp://:2376", "tcp://host.example:1"], TlsVerify = true, TlsAuthority = "a", TlsCertificate = "b" }));
        var both = new DaemonOptions
        {
            Hosts = ["tcp://localhost", "unix:///a.sock",
                "tcp://[::1]:7"], TlsVerify = true, TlsAuthority = "a", TlsCertificate = "b", TlsKey = "c",
        };
        Assert.Empty(both.Check());
        Assert.Equal(["/a.sock"], both.SocketPaths);
        Assert.Equal([new IPEndPoint(IPAddress.Loopback, 2376), new IPEndPoint(IPAddress.IPv6Loopback, 7)], both.TcpEndpoints);
        Assert.Equal(new TlsFiles("a", "b", "c"), both.Tls);
        Assert.Null(new DaemonOptions().Tls);
    }

    [Fact]
    public void Every_problem_of_the_files_is_reported_at_once()
    {
        var (certificate, key) = Files("good", Now);
        var (expired, otherKey) = Files("late", Now.AddDays(-60));
        var sealedKey = Write("sealed.pem", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");

        AssertProblems(new(Path.Combine(folder, "gone"), expired, key), "--tlscacert: * does not exist",
            "--tlscert: *: the certificate 'CN=late' expired at 2029-12-03*", "--tlskey: * does not hold the key of the certificate in *");
        AssertProblems(new(key, key, certificate), "--tlscacert: * holds no certificate*", "--tlscert: * holds no certificate*",
            "--tlskey: * holds no private key*");
        AssertProblems(
            new(folder, certificate, sealedKey), "--tlscacert: * is a directory, not a PEM file", "--tlskey: * is encrypted, and *");
        AssertProblems(new(Root(), certificate, otherKey), "--tlskey: * does not hold the key of the certificate in *");
        AssertProblems(new(Write("damaged.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"), certificate, key),
            "--tlscacert: * holds a damaged certificate*");

        var problems = new List<Problem>();
        var parts = new TlsFiles(Root(), certificate, key).Read(problems, Now);
        Assert.Empty(problems);
        Assert.Equal("CN=good", parts!.Own.TargetCertificate.Subject);
    }

    [Fact]
    public void Renewed_files_are_in_force_when_they_go_together()
    {
        var (certificate, key) = Files("first", Now);
        var files = new TlsFiles(Root(), Path.Combine(folder, "cert.pem"), Path.Combine(folder, "key.pem"));
        File.CreateSymbolicLink(files.Certificate, certificate);
        File.CreateSymbolicLink(files.Key, key);
        var certificates = new ApiCertificates(files, files.Read([], Now)!, new FakeTimeProvider(Now), NullLogger.Instance);
        string Subject() => certificates.Current.Own.TargetCertificate.Subject;
        Assert.Equal("CN=first", Subject());

        var (next, nextKey) = Files("second", Now);
        File.Delete(files.Certificate);
        File.CreateSymbolicLink(files.Certificate, next);
        Assert.Equal("CN=first", Subject()); // its key has not come yet
        File.Delete(files.Key);
        File.CreateSymbolicLink(files.Key, nextKey);
        Assert.Equal("CN=second", Subject());
        File.Delete(files.Key);
        Assert.Equal("CN=second", Subject());
    }

    [Theory]
    [InlineData("good", null)]
    [InlineData("late", "the client's certificate 'CN=client' expired at 2029-12-03")]
    [InlineData("early", "the client's certificate 'CN=client' is valid from 2030-02-28")]
    [InlineData("forged", "the client's certificate 'CN=client' was not issued by a CA that this daemon trusts")]
    [InlineData("node", "belongs to node node1. Nodes may use the cluster port, but the Engine API is for operators")]
    public void A_client_is_judged_by_its_certificate(string kind, string? sentence)
    {
        var issuer = kind == "forged" ? CertificateAuthority.Create(Now.AddYears(-1)) : authority;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var presented = kind == "node"
            ? Node()
            : issuer.IssueFor("client", key, [], Now.AddDays(kind == "late" ? -60 : kind == "early" ? 58.1 : 0), TimeSpan.FromDays(31));
        using var chain = new X509Chain { ChainPolicy = CertificateTrust.Policy([authority.Root], Now) };
        chain.Build(presented);

        var refusal = ApiTls.Verify(presented, chain, authority.Root, Now);

        if (sentence is null)
            Assert.Null(refusal);
        else
            Assert.Contains(sentence, refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mine", true, true, true)] // the daemon's own key, under any name
    [InlineData("orch-daemon", false, true, true)] // another daemon's, as release 0.10.0 issued it
    [InlineData("orch-daemon", false, false, false)] // a client with that name
    [InlineData("ann", false, true, false)]
    public void A_daemons_certificate_is_refused_even_if_its_usages_allow_clients(string name, bool isOwnKey, bool hasHosts, bool isRefused)
    {
        using var ownKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = authority.IssueFor("daemon", ownKey, ["engine.example"], Now, TimeSpan.FromDays(31));
        using var presented = authority.IssueFor(
            name, isOwnKey ? ownKey : otherKey, hasHosts ? ["other.example"] : [], Now, TimeSpan.FromDays(31));
        using var chain = new X509Chain { ChainPolicy = CertificateTrust.Policy([authority.Root], Now) }; // asks for no usage
        chain.Build(presented);

        Assert.Equal(isRefused ? true : null, ApiTls.Verify(presented, chain, own, Now)?.Contains("to a daemon", StringComparison.Ordinal));
    }

    [Fact]
    public void Only_a_nodes_certificate_is_for_both_ends_of_a_connection()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var request = SigningRequest.Create();
        var lifetime = TimeSpan.FromDays(1);
        X509Certificate2[] issued =
        [
            authority.IssueFor("daemon", key, ["engine.example"], Now, lifetime),
            authority.IssueServer(request.Der, ["node1"], Now, lifetime),
            authority.IssueFor("ann", key, [], Now, lifetime), Node(),
        ];

        Assert.Equal(
            ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2", "1.3.6.1.5.5.7.3.1 1.3.6.1.5.5.7.3.2"],
            issued.Select(c => string.Join(
                ' ', c.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages.Cast<Oid>().Select(o => o.Value))));
    }

    [Theory]
    [InlineData("engine.example", "engine.example", null)]
    [InlineData("192.0.2.7", "192.0.2.7", null)]
    [InlineData("192.0.2.7", "192.0.2.8", "its certificate is for 192.0.2.7, not for 192.0.2.8")]
    [InlineData("", "daemon", "its certificate 'CN=daemon' has no host name: its subjectAltName must include daemon")]
    public void A_daemons_certificate_must_match_its_address(string named, string host, string? sentence)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var presented = authority.IssueFor("daemon", key, named.Length == 0 ? [] : [named], Now, TimeSpan.FromDays(31));
        using var chain = new X509Chain { ChainPolicy = CertificateTrust.Policy([authority.Root], Now) };
        chain.Build(presented);

        var refusal = EngineTls.CertificateError(presented, chain, host, "ca.pem", Now);

        if (sentence is null)
            Assert.Null(refusal);
        else
            Assert.StartsWith(sentence, refusal, StringComparison.Ordinal);
    }

    private X509Certificate2 Node()
    {
        using var request = SigningRequest.Create();
        return authority.Issue(request.Der, new(new("node1"), NodeRole.Manager, "cluster"), Now, TimeSpan.FromDays(31));
    }

    private (string Certificate, string Key) Files(string name, DateTimeOffset issued)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = authority.IssueFor(name, key, [], issued, TimeSpan.FromDays(31));
        return (Write($"{name}.pem", certificate.ExportCertificatePem()), Write($"{name}-key.pem", key.ExportPkcs8PrivateKeyPem()));
    }

    private string Root() => Write("ca.pem", authority.CertificatePem);

    private string Write(string name, string text)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private static IEnumerable<string> Where(DaemonOptions options) => options.Check().Select(p => p.Where).Order(StringComparer.Ordinal);

    private static void AssertProblems(TlsFiles files, params string[] patterns)
    {
        var problems = new List<Problem>();
        Assert.Null(files.Read(problems, Now));
        Assert.Equal(patterns.Length, problems.Count);
        foreach (var (pattern, problem) in patterns.Zip(problems))
            Assert.Matches("^" + System.Text.RegularExpressions.Regex.Escape(pattern).Replace("\\*", ".*", StringComparison.Ordinal),
                problem.ToString());
    }
}
