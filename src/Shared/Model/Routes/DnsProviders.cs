namespace Orchestrator.Shared.Model.Routes;

/// <summary>The values of <see cref="AcmeConfig.DnsProvider"/> whose API orch calls itself. The names are those of lexicon.</summary>
public static class DnsProviders
{
    public const string Cloudflare = "cloudflare", DigitalOcean = "digitalocean", Hetzner = "hetzner", Route53 = "route53";

    public static bool HasApi(string? provider) => provider is Cloudflare or DigitalOcean or Hetzner or Route53;

    /// <summary>The provider <c>ddns</c> is lexicon's name for <see cref="AcmeConfig.Rfc2136"/>.</summary>
    public static bool IsTested(string provider) => HasApi(provider) || provider is AcmeConfig.Rfc2136 or "ddns";
}
