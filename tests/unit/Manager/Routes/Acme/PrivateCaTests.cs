using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Routes.Acme;

public sealed class PrivateCaTests : AppliedApiScene
{
    [Theory]
    [InlineData("localhost")]
    [InlineData("shop.localhost")]
    [InlineData("*.shop.test")]
    [InlineData("a-name-that-is-longer-than-a-common-name-may-be.in-a-long-domain.shop.internal")]
    public void A_client_that_trusts_the_root_accepts_a_private_name(string host)
    {
        var ca = NewCa();
        var issued = PrivateCaIssuer.Issue(ca, host, Scene.Now);
        Assert.Equal(X509ChainStatusFlags.NoError, Sites.Verify(issued.Chain, ca.Certificate, Scene.Now));
        Assert.Equal([host], CertificateChain.Parse(issued.Chain, issued.Key).Names);
        Assert.True(PrivateCaIssuer.Permits(host));
    }

    [Theory]
    [InlineData("bank.example")]
    [InlineData("contest")]
    [InlineData("192.0.2.1")]
    [InlineData("2001:db8::1")]
    public void The_roots_key_is_useless_for_other_names_and_for_addresses(string name)
    {
        var ca = NewCa();
        using var root = X509Certificate2.CreateFromPem(ca.Certificate, ca.Key);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("O=test", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        if (IPAddress.TryParse(name, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        using var leaf = request.Create(root, Scene.Now, Scene.Now.AddDays(1), [1]);

        Assert.Equal(
            address is null ? X509ChainStatusFlags.HasNotPermittedNameConstraint : X509ChainStatusFlags.HasExcludedNameConstraint,
            Sites.Verify(leaf.ExportCertificatePem(), ca.Certificate, Scene.Now.AddHours(12)));
    }

    [Fact]
    public void A_name_of_one_label_says_that_clients_refuse_its_certificate()
    {
        Scene.Create(Sites.Service("nas", Sites.Routes("nas")));
        Assert.Equal(
            "clients refuse the private CA for nas: use a name such as nas.internal", Sites.Overview(State, "nas", Scene.Now).Problem);
    }

    [Fact]
    public async Task The_API_returns_one_root_without_its_key_also_before_the_first_route()
    {
        var first = await SucceedAsync("GET", "/orch/routes/ca");
        Assert.Equal(State.PrivateCa!.Certificate, first.Text);
        Assert.DoesNotContain("PRIVATE", first.Text);
        Assert.Equal(first.Text, (await SucceedAsync("GET", "/orch/routes/ca")).Text);
    }

    [Fact]
    public void Of_two_roots_that_are_proposed_together_the_first_stays_until_it_ends()
    {
        var (first, second) = (PrivateCaIssuer.CreateIfNeeded(State, Scene.Now)!, PrivateCaIssuer.CreateIfNeeded(State, Scene.Now)!);
        Assert.Empty(Scene.Do(first).Changes);
        Scene.Do(second);
        Assert.Equal(first.Ca, State.PrivateCa);

        var successor = PrivateCaIssuer.CreateIfNeeded(State, first.Ca.NotAfter - PrivateCaIssuer.Validity)!;
        Scene.Do(successor);
        Assert.Equal([successor.Ca], State.PrivateCas.Values);
    }

    [Theory]
    [InlineData("192.168.1.50")]
    [InlineData("fd00:1::50")]
    public async Task The_root_is_signed_again_for_the_dashboards_address_alone_and_the_former_root_stays_valid_for_names(string address)
    {
        var former = (await SucceedAsync("GET", "/orch/routes/ca")).Text;
        var spec = $$$"""{"Proxy": {"Dashboard": "{{{address}}}"}}""";
        await SucceedAsync("POST", $"/swarm/update?version={State.Swarm!.Version.Index}", spec);
        var root = (await SucceedAsync("GET", "/orch/routes/ca")).Text;
        var now = State.PrivateCa!.NotAfter.AddYears(-10);

        Assert.Null(PrivateCaIssuer.CreateIfNeeded(State, now));
        Assert.Equal(CertificateSource.Private, CertificateNeed.Find(State, address)?.Source);
        Assert.Equal(X509ChainStatusFlags.NoError, Verify(address, root));
        Assert.Equal(X509ChainStatusFlags.NoError, Verify("shop.test", root));
        Assert.Equal(X509ChainStatusFlags.NoError, Verify("shop.test", former));
        foreach (var other in new[] { "192.168.1.1", "fd00:1::1", "bank.example" })
            Assert.NotEqual(X509ChainStatusFlags.NoError, Verify(other, root));

        X509ChainStatusFlags Verify(string host, string trusted) =>
            Sites.Verify(PrivateCaIssuer.Issue(State.PrivateCa!, host, now).Chain, trusted, now);
    }

    private PrivateCa NewCa() => PrivateCaIssuer.CreateIfNeeded(State, Scene.Now)!.Ca;
}
