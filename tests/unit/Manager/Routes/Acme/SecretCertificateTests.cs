using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Routes.Acme;

public sealed class SecretCertificateTests : AppliedApiScene, IDisposable
{
    private const string Host = "www.shop.example";

    private static readonly HttpRoute Route = new() { Host = Host, Certificate = "tls" };
    private static readonly DateTimeOffset End = Scene.Start.AddDays(365);

    private readonly ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public void Dispose() => key.Dispose();

    [Theory]
    [InlineData(Host, "WWW.Shop.example", null)]
    [InlineData(Host, "*.shop.example", null)]
    [InlineData("*.shop.example", "*.shop.example", null)]
    [InlineData("shop.example", "*.shop.example", "secret tls: the certificate is for *.shop.example, not for shop.example")]
    [InlineData("a.b.shop.example", "*.shop.example", "secret tls: the certificate is for *.shop.example, not for a.b.shop.example")]
    [InlineData("*.shop.example", Host, "secret tls: the certificate is for www.shop.example, not for *.shop.example")]
    public void A_certificate_has_to_cover_the_host_as_clients_see_it(string host, string name, string? problem) =>
        Assert.Equal(problem, SecretCertificate.Read(Route with { Host = host }, _ => Bytes(Pem(name))).Problem);

    [Fact]
    public void The_usual_layouts_of_files_are_read_and_only_the_chain_and_the_key_are_passed_on()
    {
        using var rsa = RSA.Create(2048);
        var (leaf, issuer) = (Sites.SelfSigned(key, Scene.Start, End, Host), Sites.SelfSigned(rsa, Scene.Start, End, Host));
        const string Parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";
        string[] layouts =
        [
            $"{Parameters}{key.ExportECPrivateKeyPem()}\n{leaf}{issuer}",
            $"\uFEFF{leaf}{issuer}{key.ExportPkcs8PrivateKeyPem()}".ReplaceLineEndings("\r\n"),
            $"password=hunter2\n{issuer.Trim()}{leaf.Trim()}{key.ExportPkcs8PrivateKeyPem()}",
        ];
        Assert.All(layouts, text => Assert.Equal(leaf + issuer, Read(text).Chain?.Chain));
        Assert.All(layouts, text => Assert.Equal(key.ExportPkcs8PrivateKeyPem(), Read(text).Chain?.Key));
        Assert.Equal(issuer, Read(issuer + rsa.ExportRSAPrivateKeyPem()).Chain?.Chain);
    }

    [Fact]
    public void A_wrong_secret_is_explained_without_its_content()
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (leaf, own) = (Sites.SelfSigned(key, Scene.Start, End, Host), key.ExportPkcs8PrivateKeyPem());
        var locked = key.ExportEncryptedPkcs8PrivateKeyPem("x", new(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1));
        (string Text, string Problem)[] cases =
        [
            ("hunter2", "there is no PEM certificate (-----BEGIN CERTIFICATE-----)"),
            (leaf + key.ExportSubjectPublicKeyInfoPem(), "there is no PEM key (-----BEGIN PRIVATE KEY-----)"),
            (leaf + other.ExportPkcs8PrivateKeyPem(), "the key does not belong to the certificate"),
            (leaf + locked, "the key has a password: remove it with \"openssl pkey\""),
            (leaf + PemEncoding.WriteString("PRIVATE KEY", [1, 2, 3]), "the key is damaged, or is neither an RSA nor an ECDSA key"),
            (PemEncoding.WriteString("CERTIFICATE", [1, 2, 3]) + own, "a certificate is damaged"),
            (string.Concat(Enumerable.Repeat(leaf, 11)) + own, "the chain has 11 certificates, and the limit is 10"),
            (Pem(), $"the certificate is for no DNS name (it has no subjectAltName), not for {Host}"),
        ];
        Assert.All(cases, one => Assert.Equal($"secret tls: {one.Problem}", Read(one.Text).Problem));
    }

    [Fact]
    public async Task A_deploy_is_refused_if_its_certificate_is_for_another_name_also_when_only_the_secret_changes()
    {
        const string Expected = $"route {Host}: secret tls: the certificate is for other.example, not for {Host}";
        Assert.Contains($"services.web: {Expected}", await RefusalAsync("PUT", "/orch/stacks/shop", Json(Stack(Pem("other.example")))));

        await DeployAsync(Stack(Pem(Host)));
        var secret = State.SecretNamed("tls")!;
        Assert.Contains(Expected, await RefusalAsync(
            "PUT", $"/orch/secrets/{secret.Id}/data?version={secret.Version.Index}",
            Json(new PayloadData { Data = Bytes(Pem("other.example")) })));
    }

    [Fact]
    public async Task New_data_of_the_secret_reaches_the_proxies_and_its_end_is_shown()
    {
        await DeployAsync(Stack(Pem(Host)));
        var sent = State;
        Assert.Equal(new() { Source = CertificateSource.Secret, NotAfter = End }, Sites.Overview(State, Host, Scene.Now));
        Assert.Equal($"the certificate has expired at {End:u}", Sites.Overview(State, Host, End).Problem);
        Assert.StartsWith("the certificate is not valid before", Sites.Overview(State, Host, Scene.Start.AddDays(-1)).Problem);

        var next = Pem(Host);
        await DeployAsync(Stack(next));
        Assert.StartsWith(Assert.Single(CertificateFeedPlan.Plan(sent, State).Certificates).Chain!, next);
    }

    [Fact]
    public async Task A_second_certificate_for_one_host_is_named_as_unused()
    {
        var second = new HttpRoute { Host = Host, Path = "/api", Certificate = "tls2" };
        var stack = Stack(Pem(Host));
        await DeployAsync(stack with
        {
            Secrets = [.. stack.Secrets, stack.Secrets[0] with { Name = "tls2" }],
            Services = [Sites.Service("web", new HttpRoute { Host = Host, Path = "/a" }, Route, second) with { Labels = InShop }],
        });
        Assert.Equal(new() { Source = CertificateSource.Secret, NotAfter = End }, Sites.Overview(State, Host, Scene.Now));
        Assert.StartsWith("secret tls2 is not used", CertificateOverviews.Build(State, second, Scene.Now)!.Problem);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static SecretCertificate Read(string text) => SecretCertificate.Read(Route, _ => Bytes(text));

    private static StackSpec Stack(string pem) => new()
    {
        Secrets = [new() { Name = "tls", Labels = InShop, Data = Bytes(pem) }],
        Services = [Sites.Service("web", Route) with { Labels = InShop }],
    };

    private string Pem(params string[] names) => Sites.SelfSigned(key, Scene.Start, End, names) + key.ExportPkcs8PrivateKeyPem();
}
