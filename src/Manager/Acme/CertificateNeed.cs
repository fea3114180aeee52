using Orchestrator.Manager.State;
using Orchestrator.Manager.State.RouteCertificates;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Acme;

/// <summary>A host name's need for a certificate. Only routes make one, so a name that a client merely asks for gets no order.</summary>
/// <param name="Route">The first of the host's routes that names a secret, else its first one with HTTPS.</param>
internal sealed record CertificateNeed(CertificateSource Source, HttpRoute Route)
{
    /// <summary>Returns null if the host has no route with HTTPS.</summary>
    internal static CertificateNeed? Find(ClusterState state, string host)
    {
        var routes = state.RouteIndex.OfHost(host).Where(route => route.Schemes != RouteSchemes.Http);
        if (!HostNames.AllowsTls(host) || routes.MaxBy(route => route.Certificate is not null) is not { } first)
            return null;
        return new(
            first.Certificate is not null ? CertificateSource.Secret
            : HostNames.IsPrivate(host) ? CertificateSource.Private
            : CertificateSource.Acme,
            first);
    }

    /// <summary>The hosts whose routes, records or secrets differ between two states. The cost follows the difference.</summary>
    internal static IEnumerable<string> ChangedHosts(ClusterState before, ClusterState after)
    {
        var secrets = after.RouteIndex.IsEmpty ? []
            : after.Secrets.ChangesSince(before.Secrets).Select(change => (change.After ?? change.Before)!.Spec.Name);
        return after.RouteIndex.ByHost.ChangesSince(before.RouteIndex.ByHost).Select(change => change.Key)
            .Concat(after.SiteCertificates.ChangesSince(before.SiteCertificates).Select(change => change.Key))
            .Concat(secrets.SelectMany(name => after.RouteIndex.UsingSecret(name).SelectMany(service => service.All)
                .Where(route => route.Certificate == name || route.Key == name).Select(route => route.Host)))
            .Distinct(StringComparer.Ordinal);
    }

    /// <summary>The certificate that proxies present for the host, expired or not; null before the first one.</summary>
    internal ServedCertificate? Served(ClusterState state) => Source == CertificateSource.Secret
        ? SecretCertificate.Read(Route, state.SecretData).Chain is { } own ? new(own.Chain, own.Key, own.NotBefore, own.NotAfter) : null
        : state.SiteCertificates.GetValueOrDefault(Route.Host)?.Issued is { } issued
            ? new(issued.Chain, issued.Key, issued.ObtainedAt, issued.NotAfter)
            : null;

    /// <summary>The reason why no order can be placed for a public name with the present settings; null if one can.</summary>
    internal string? FindBlocker(ClusterState state) => state.Swarm?.Spec.Acme switch
    {
        null =>
            "no certificate authority is named: run \"orch swarm update --acme-directory letsencrypt\", or give the route a certificate",
        { DnsHook: null or "" } when HostNames.IsWildcard(Route.Host) =>
            "a wildcard is proved by a DNS record, and no program is named to set it: run \"orch swarm update --acme-dns-hook NAME\"",
        _ => null,
    };
}

/// <summary>A certificate in use, from whichever source.</summary>
internal sealed record ServedCertificate(string Chain, string Key, DateTimeOffset Start, DateTimeOffset NotAfter)
{
    private static readonly TimeSpan MaxWarning = TimeSpan.FromDays(14);

    /// <summary>The start of its last sixth, or of its last 14 days. Every renewal is due before.</summary>
    internal DateTimeOffset WarnAt => NotAfter - TimeSpan.FromTicks(Math.Min((NotAfter - Start).Ticks / 6, MaxWarning.Ticks));

    /// <summary>Without its key.</summary>
    public override string ToString() => $"certificate until {NotAfter:u}";
}
