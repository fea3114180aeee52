using System.Text;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.Routes.DnsRecords.Providers;
using static Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers.FakeApi;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

public sealed class ProviderLoginTests
{
    private const string GlobalKey =
        $"LEXICON_CLOUDFLARE_AUTH_USERNAME=a@b\nLEXICON_CLOUDFLARE_AUTH_TOKEN={Token}\n"
        + $"LEXICON_CLOUDFLARE_ZONE_ID={FakeCloudflare.ZoneId}";

    [Theory]
    [InlineData("cloudflare", GlobalKey)]
    [InlineData("digitalocean", $"LEXICON_DIGITALOCEAN_TOKEN={Token}")]
    [InlineData("route53", "LEXICON_ROUTE53_AUTH_USERNAME=key\nLEXICON_ROUTE53_AUTH_TOKEN=x\nLEXICON_ROUTE53_ZONE_ID=/hostedzone/Z1")]
    public async Task The_other_variables_of_lexicon_work(string provider, string login)
    {
        using var scene = new ProviderScene(provider, login);
        await scene.ServeAsync();
    }

    [Fact]
    public async Task A_wrong_token_is_reported_and_not_repeated()
    {
        using var scene = new ProviderScene("hetzner", "LEXICON_HETZNER_AUTH_TOKEN=expired");
        scene.Records.AddRoutes(ProviderScene.Shop);
        Assert.Contains("status 401: invalid credentials: Bearer ***", await scene.ExpectProblemAsync("AddressRecordsFailing"));
    }

    [Theory]
    [InlineData("LEXICON_HETZNER_AUTH_TOKEN=0123456789abcdef0123456789abcdef", "former DNS Console")]
    [InlineData("LEXICON_HETZNER_OTHER=1", "untested with this login")]
    public void A_login_that_needs_lexicon_gets_a_warning(string login, string expected) =>
        Assert.Contains(expected, ProviderCheck.FindLoginWarning("hetzner", Encoding.UTF8.GetBytes(login), TimeProvider.System));

    [Theory]
    [InlineData("cloudflare", GlobalKey)]
    [InlineData("cloudflare", null)]
    [InlineData("digitalocean", null)]
    [InlineData("hetzner", null)]
    [InlineData("route53", null)]
    public async Task Without_a_resolver_the_provider_finds_the_zone_and_no_other(string provider, string? login)
    {
        using var scene = new ProviderScene(provider);
        var api = scene.Api.Open(provider, login).Provider;
        await AddAsync($"_acme-challenge.a.b.{FakeZone.Name}");
        Assert.Contains("has no zone", (await Assert.ThrowsAsync<DnsException>(() => AddAsync("_acme-challenge.example.org"))).Message);
        Assert.Equal($"_acme-challenge.a.b.{FakeZone.Name}", Assert.Single(scene.Zone.Records).Name);

        Task AddAsync(string name) => api.ChangeAsync(new(null, name) { Added = [new(RecordType.Txt, "1")] }, CancellationToken.None);
    }

    [Fact]
    public void A_request_to_Route_53_has_the_signature_that_botocore_makes()
    {
        const string Url = "https://route53.amazonaws.com/2013-04-01/hostedzone/Z1/rrset?maxitems=20&name=%5C052.example.com.";
        using var unsent = new HttpRequestMessage(HttpMethod.Get, Url);
        new AwsKey("key", "secret").Sign(unsent, "", new(2027, 1, 2, 3, 4, 5, TimeSpan.Zero));
        Assert.Equal(
            "AWS4-HMAC-SHA256 Credential=key/20270102/us-east-1/route53/aws4_request, SignedHeaders=host;x-amz-date, "
            + "Signature=92d11d6b20290206a00a6551b7693ce0ba71544e08c83e694bb387bb613c849c",
            unsent.Headers.NonValidated["Authorization"].ToString());
    }
}
