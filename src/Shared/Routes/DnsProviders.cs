using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>The values of <see cref="AcmeConfig.DnsProvider"/> whose API orch calls itself. The names are those of lexicon.</summary>
public static class DnsProviders
{
    public const string Cloudflare = "cloudflare", DigitalOcean = "digitalocean", Hetzner = "hetzner", Route53 = "route53";

    public static bool HasApi(string? provider) => provider is Cloudflare or DigitalOcean or Hetzner or Route53;

    /// <summary>The provider <c>ddns</c> is lexicon's name for <see cref="AcmeConfig.Rfc2136"/>.</summary>
    public static bool IsTested(string provider) => HasApi(provider) || provider is AcmeConfig.Rfc2136 or "ddns";

    /// <summary>The warning for a provider that is called through lexicon. With a tested one, the login is the reason.</summary>
    public static string DescribeUntested(string provider) =>
        $"WARNING: the DNS provider {provider} is untested{(HasApi(provider) ? " with this login" : "")}: orch calls it through lexicon, "
        + "which may miss a bare domain, a wildcard or a failure. Check its records. "
        + (HasApi(provider)
            ? "orch calls the provider's API itself if the secret of --acme-dns-env has its token or key."
            : "Tested are cloudflare, digitalocean, hetzner, route53 and rfc2136.");
}
