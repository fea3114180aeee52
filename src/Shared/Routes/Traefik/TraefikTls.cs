using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The TLS options of one router and of its entry points.</summary>
internal sealed class TraefikTls(TraefikSetup setup)
{
    /// <summary>The reason for the label of <see cref="FindBlocker"/>.</summary>
    internal const string MayDemandCertificate =
        "these TLS options demand a client certificate, or may do so: give them with --traefik-config";

    private readonly List<string> domains = [];
    private readonly List<TraefikLabel> options = [];
    private string? resolver;

    internal static bool IsUsedBy(TraefikSection router) =>
        router.Labels.Any(label => label.Name == "tls" ? label.Flag != false : label.Name.StartsWith("tls.", StringComparison.Ordinal));

    /// <summary>False if the option is unknown. The router's own options come last.</summary>
    /// <param name="name">The option's name as a router has it.</param>
    internal bool TryRead(TraefikLabel label, string name)
    {
        if (name == "tls.certresolver")
            resolver = label.Value;
        else if (name == "tls.options")
            options.Add(label);
        else if (name.StartsWith("tls.domains[", StringComparison.Ordinal))
            domains.AddRange(label.Items.Select(HostNames.Normalize).OfType<string>());
        else
            return name == "tls";
        return true;
    }

    /// <summary>The label whose TLS options may demand a client certificate; null if the router admits all clients.</summary>
    internal string? FindBlocker() => options.Count == 0
        ? setup.AdmitsAllClients("default") ? null : "tls.options.default"
        : options.Find(label => !setup.AdmitsAllClients(label.Value))?.Key;

    internal ChallengeChoice ChooseChallenge(string host) =>
        !setup.IsExtended || HostNames.IsPrivate(host) || HostNames.IsWildcard(host) ? ChallengeChoice.Auto
        : HostNames.WildcardFor(host) is { } wildcard && domains.Contains(wildcard) ? ChallengeChoice.Wildcard

        // Traefik proves all names of a certificate with a wildcard by DNS.
        : (domains.Contains(host) && domains.Exists(HostNames.IsWildcard)) || (resolver is not null && setup.UsesDns(resolver))
            ? ChallengeChoice.Dns
            : ChallengeChoice.Auto;
}
