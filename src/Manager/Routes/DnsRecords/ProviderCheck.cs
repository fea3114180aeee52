using Orchestrator.Manager.Routes.DnsRecords.Providers;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Finds out, when a provider is set, whether this manager's lexicon can use it.</summary>
internal static class ProviderCheck
{
    /// <summary>Those of lexicon 3.25. They decide only while the manager has no lexicon to ask.</summary>
    private const string KnownProviders = """
        aliyun arvancloud aurora auto azure cloudflare cloudns cloudxns conoha constellix ddns desec devnomads digitalocean dinahosting
        directadmin dnsimple dnsmadeeasy dnspark dnspod dnsservices dreamhost duckdns dynu easydns easyname euserv exoscale
        flexibleengine gandi gehirn glesys godaddy googleclouddns gransy gratisdns henet hetzner hostingde hover httpnet infoblox
        infomaniak internetbs inwx ionos joker linode linode4 localzone luadns memset misaka mythicbeasts namecheap namecom namesilo
        netcup nfsn njalla nsone oci onapp online ovh plesk pointhq porkbun powerdns qcloud rackspace rage4 rcodezero regfish route53
        safedns sakuracloud scaleway softlayer timeweb transip ultradns valuedomain vercel vultr wedos yandex yandexcloud zilore zonomi
        """;

    private const string ObsoleteToken = "the token for hetzner is one of the former DNS Console, whose API Hetzner has shut down: "
        + "create an API token in the Hetzner Console, and store it in the secret of --acme-dns-env";

    /// <summary>The first releases of lexicon with the API or the login that the provider has today, from its changelog.</summary>
    private static readonly Dictionary<string, Version> MinVersions = new(StringComparer.Ordinal)
    {
        ["gandi"] = new(3, 18), ["porkbun"] = new(3, 19), ["hetzner"] = new(3, 24),
    };

    /// <summary>Returns the reason to refuse the provider. Returns null if the provider is accepted.</summary>
    internal static async Task<string?> FindProblemAsync(
        string provider, byte[]? secret, Lexicon lexicon, TimeProvider time, CancellationToken stop)
    {
        if (provider is AcmeConfig.Rfc2136 or "ddns" || !NeedsLexicon(provider, secret, time))
            return null;
        var known = RouteOptions.Split(KnownProviders);
        if (!lexicon.Exists)
            return known.Contains(provider, StringComparer.Ordinal) ? null : DescribeUnknown(provider, known);
        try
        {
            var problem = Judge(provider, await AskAsync("--version"), await AskAsync("--help"), known);
            return problem is not null && HasObsoleteToken(provider, secret) ? ObsoleteToken : problem;
        }
        catch (DnsException failure)
        {
            return failure.Message;
        }

        Task<string> AskAsync(string flag) => lexicon.RunAsync("lexicon", [flag], ProviderLogin.Read(null, null), stop);
    }

    /// <summary>The warning for a login with which orch cannot call the provider's API itself; null if it can.</summary>
    internal static string? FindLoginWarning(string provider, byte[]? secret, TimeProvider time)
    {
        if (!NeedsLexicon(provider, secret, time))
            return null;
        return HasObsoleteToken(provider, secret) ? $"WARNING: {ObsoleteToken}" : DnsProviders.DescribeUntested(provider);
    }

    /// <summary>Call <see cref="NeedsLexicon"/> first, which is false at Hetzner for a secret that cannot be read.</summary>
    private static bool HasObsoleteToken(string provider, byte[]? secret) =>
        provider == DnsProviders.Hetzner && HetznerApi.HasConsoleToken(ProviderLogin.Read(provider, secret));

    private static bool NeedsLexicon(string provider, byte[]? secret, TimeProvider time)
    {
        try
        {
            return ApiProvider.Open(provider, ProviderLogin.Read(provider, secret), ApiTransport.Connect, time) is null;
        }
        catch (InvalidDataException)
        {
            return !DnsProviders.HasApi(provider); // the check of the settings reports the invalid secret
        }
    }

    /// <param name="help">It lists the providers as <c>{aliyun,aurora,…}</c>.</param>
    private static string? Judge(string provider, string versionLine, string help, string[] known)
    {
        var version = Version.TryParse(versionLine.Trim().Split(' ')[^1], out var parsed) ? parsed : null;
        var isListed = help.Split(['{', ',', '}']).Contains(provider, StringComparer.Ordinal);
        if (!isListed && !known.Contains(provider, StringComparer.Ordinal))
            return DescribeUnknown(provider, known);
        return !isListed || (version is not null && version < MinVersions.GetValueOrDefault(provider))
            ? $"lexicon {version} is too old for the provider {provider}: name the image of a newer one with --acme-dns-image"
            : null;
    }

    private static string DescribeUnknown(string provider, string[] known)
    {
        var near = provider == "pdns" ? "powerdns" : Spelling.Nearest(provider, [.. known, AcmeConfig.Rfc2136]);
        return near is not null
            ? $"lexicon has no DNS provider '{provider}': did you mean '{near}'?"
            : $"lexicon has no DNS provider '{provider}': \"lexicon --help\" lists them";
    }
}
