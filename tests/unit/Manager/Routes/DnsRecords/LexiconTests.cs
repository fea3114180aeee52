using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords;

/// <summary>A script stands in for lexicon, and for the client that runs its image.</summary>
public sealed class LexiconTests : IDisposable
{
    private const string Login = "LEXICON_OVH_AUTH_TOKEN=sword/fish\nDNS_RESOLVERS=127.0.0.1:1\n";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("shop.example", null, "")]
    [InlineData("wiki.shop.example", null, "--delegated=wiki.shop.example ")]
    [InlineData(null, "dns:4", "run --rm --network=host --cap-drop=ALL --entrypoint=lexicon .*--env=LEXICON_OVH_AUTH_TOKEN -- dns:4 ")]
    public async Task Lexicon_gets_the_record_and_its_zone_as_arguments_and_the_login_as_variables(
        string? zone, string? image, string start)
    {
        Install($"echo \"$* $LEXICON_OVH_AUTH_TOKEN\" > {folder}/call");
        await AddAsync(Login, zone, image);
        Assert.Matches(
            $"^{start}ovh create wiki.shop.example TXT --name=_acme-challenge.wiki.shop.example. --content=-value --output=QUIET sword/fish\n",
            await File.ReadAllTextAsync($"{folder}/call"));
    }

    [Theory]
    [InlineData(Login, "the DNS provider ovh has failed with exit code 1: 403 for /?key=***")]
    [InlineData("PYTHONPATH=/tmp", "line 2 of the secret with the DNS provider's login sets a variable that is not accepted")]
    public async Task A_failure_names_its_cause_and_no_credential(string login, string expected)
    {
        Install("echo '403 for /?key=sword%2Ffish' >&2; exit 1");
        Assert.StartsWith(expected, (await Assert.ThrowsAsync<DnsException>(() => AddAsync(login))).Message);
    }

    [Fact]
    public async Task A_manager_without_lexicon_says_how_to_install_it() =>
        Assert.Contains("apt-get install lexicon", (await Assert.ThrowsAsync<DnsException>(() => AddAsync(Login))).Message);

    [Theory]
    [InlineData("3.11.7", "ovh", null)]
    [InlineData("3.24.0", "hetzner", null)]
    [InlineData("3.11.7", "hetzner", "lexicon 3.11.7 is too old for the provider hetzner")]
    [InlineData("3.11.7", "desec", "lexicon 3.11.7 is too old for the provider desec")]
    [InlineData("3.11.7", "pdns", "lexicon has no DNS provider 'pdns': did you mean 'powerdns'?")]
    [InlineData(null, "ovh", null)]
    [InlineData(null, "cloudfare", "lexicon has no DNS provider 'cloudfare': did you mean 'cloudflare'?")]
    public async Task A_provider_that_is_unknown_or_too_old_is_refused(string? version, string provider, string? expected)
    {
        if (version is not null)
            Install($"[ $1 = --help ] && echo 'usage: {{hetzner,ovh,powerdns}}' || echo lexicon {version}");
        var problem = await ProviderCheck.FindProblemAsync(
            provider, null, Create(null), new FakeTimeProvider(), TestContext.Current.CancellationToken);
        Assert.Equal(expected, problem?[..(expected?.Length ?? problem.Length)]);
    }

    [Theory]
    [InlineData("192.0.2.1", "delete 192.0.2.2,create 192.0.2.3")]
    [InlineData(null, "create 192.0.2.3")]
    public async Task A_removal_waits_for_an_addition_only_if_no_address_would_remain(string? kept, string calls)
    {
        Install($"echo $2 ${{6#*=}} >> {folder}/calls; [ $2 = delete ]");
        var change = new RecordChange("shop.example", "shop.example")
        {
            Kept = DnsRecord.ForAddresses(kept is null ? [] : [kept]), Added = DnsRecord.ForAddresses(["192.0.2.3"]),
            Removed = DnsRecord.ForAddresses(["192.0.2.2"]),
        };
        await Assert.ThrowsAsync<DnsException>(() => Open("ovh", Login).Provider.ChangeAsync(change, CancellationToken.None));
        Assert.Equal(calls, string.Join(',', await File.ReadAllLinesAsync($"{folder}/calls")));
    }

    [Theory]
    [InlineData("cloudflare", "LEXICON_CLOUDFLARE_TOKEN=legacy", false)]
    [InlineData("cloudflare", "", true)]
    [InlineData("hetzner", "LEXICON_HETZNER_AUTH_TOKEN=of-the-cloud", false)]
    [InlineData("hetzner", "LEXICON_HETZNER_AUTH_TOKEN=0123456789abcdef0123456789abcdef", true)]
    [InlineData("route53", "LEXICON_ROUTE53_AUTH_USERNAME=key\nLEXICON_ROUTE53_AUTH_TOKEN=secret", false)]
    [InlineData("route53", "LEXICON_ROUTE53_ZONE_ID=Z1", true)]
    public async Task Lexicon_is_needed_only_for_a_login_that_orch_cannot_use_itself(string provider, string login, bool isNeeded)
    {
        Install("echo broken >&2; exit 1");
        var problem = await ProviderCheck.FindProblemAsync(
            provider, Encoding.UTF8.GetBytes(login), Create(null), new FakeTimeProvider(), CancellationToken.None);
        Assert.Equal((isNeeded, isNeeded), (Open(provider, login).Provider is LexiconProvider, problem is not null));
    }

    [Theory]
    [InlineData("ovh", "", 60)]
    [InlineData("gandi", "", 300)]
    [InlineData("godaddy", "", 600)]
    [InlineData("porkbun", "", 600)]
    [InlineData("porkbun", "RECORD_TTL=900", 900)]
    public void The_default_TTL_is_one_that_the_provider_accepts(string provider, string login, int ttl) =>
        Assert.Equal(ttl, Open(provider, login).Login.Ttl);

    private void Install(string script) => ScriptFile.Write($"{folder}/lexicon", $"#!/bin/sh\n{script}\n");

    private Lexicon Create(string? image) => new(image, [$"{folder}/lexicon"], new FakeTimeProvider()) { SearchPath = folder };

    private Task AddAsync(string login, string? zone = null, string? image = null) =>
        Open("ovh", login, image).Provider.ChangeAsync(
            new(zone, "_acme-challenge.wiki.shop.example") { Added = [new(RecordType.Txt, "-value")] }, CancellationToken.None);

    private DnsAccess Open(string provider, string login, string? image = null) =>
        DnsAccess.Open(provider, Encoding.UTF8.GetBytes($"API_URL=https://localhost:1\n{login}"), Create(image), new FakeTimeProvider());
}
