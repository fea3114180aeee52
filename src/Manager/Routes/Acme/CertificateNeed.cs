using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>A host name's need for a certificate. Only routes make one, so a name that a client merely asks for gets no order.</summary>
/// <param name="Route">The first of the host's routes that names a secret, else its first one with HTTPS.</param>
internal sealed record CertificateNeed(CertificateSource Source, HttpRoute Route)
{
    /// <summary>The failures of a wildcard's hook after which its names no longer wait for its first certificate.</summary>
    private const int MaxInterruptions = 5;

    /// <summary>The need of the wildcard whose certificate the name uses. The name then gets no order.</summary>
    internal CertificateNeed? Wildcard { get; private init; }

    /// <summary>The name is proved by DNS-01.</summary>
    internal bool UsesDns { get; private init; }

    /// <summary>Returns null if the host has no route with HTTPS, and is no wildcard that a route asks for.</summary>
    internal static CertificateNeed? Find(ClusterState state, string host)
    {
        var isWildcard = HostNames.IsWildcard(host);
        var routes = state.RouteIndex.OfHost(host).Where(route => route.Schemes != RouteSchemes.Http).ToList();
        if (isWildcard && state.RouteIndex.IsRequested(host))
            routes.Add(new() { Host = host });
        var allowsTls = HostNames.AllowsTls(host) || host == state.RouteIndex.Config.Dashboard;
        if (!allowsTls || routes.MaxBy(route => route.Certificate is not null) is not { } first)
            return null;
        if (first.Certificate is not null || HostNames.UsesPrivateCa(host))
            return new(first.Certificate is null ? CertificateSource.Private : CertificateSource.Secret, first);
        var challenge = (ChallengeChoice)routes.Max(route => (int)route.Challenge);
        return new(CertificateSource.Acme, first)
        {
            UsesDns = isWildcard || challenge >= ChallengeChoice.Dns,
            Wildcard = isWildcard || challenge == ChallengeChoice.Http ? null : FindWildcard(state, host, challenge),
        };
    }

    /// <summary>The hosts whose routes, records or secrets differ between two states. The cost follows the difference.</summary>
    internal static IEnumerable<string> ChangedHosts(ClusterState before, ClusterState after)
    {
        var secrets = after.RouteIndex.IsEmpty ? []
            : after.Secrets.ChangesSince(before.Secrets).Select(change => (change.After ?? change.Before)!.Spec.Name);
        var routed = after.RouteIndex.ByHost.ChangesSince(before.RouteIndex.ByHost).Select(change => change.Key).ToList();
        var requested = routed.Select(HostNames.WildcardFor).OfType<string>()
            .Where(wildcard => before.RouteIndex.IsRequested(wildcard) != after.RouteIndex.IsRequested(wildcard));

        // The settings decide whether a wildcard can be ordered.
        var settled = before.Swarm?.Spec.Acme == after.Swarm?.Spec.Acme ? [] : after.RouteIndex.ByHost.Keys;
        var changed = routed.Concat(requested).Concat(settled)
            .Concat(after.SiteCertificates.ChangesSince(before.SiteCertificates).Select(change => change.Key))
            .Concat(secrets.SelectMany(name => after.RouteIndex.UsingSecret(name).SelectMany(service => service.All)
                .Where(route => route.Certificate == name || route.Key == name).Select(route => route.Host)))
            .Distinct(StringComparer.Ordinal).ToList();
        return changed.Union(changed.Where(HostNames.IsWildcard).SelectMany(after.RouteIndex.Below), StringComparer.Ordinal);
    }

    /// <summary>The certificate that proxies present for the host, expired or not; null before the first one.</summary>
    internal ServedCertificate? Served(ClusterState state) => Wildcard?.Served(state) ?? Own(state);

    /// <summary>The same, unless it is the wildcard's. A name keeps its own certificate until the wildcard has one.</summary>
    internal ServedCertificate? Own(ClusterState state) => Source == CertificateSource.Secret
        ? SecretCertificate.Read(Route, state.SecretData).Chain is { } own ? new(own.Chain, own.Key, own.NotBefore, own.NotAfter) : null
        : Wildcard?.Served(state) is null && state.SiteCertificates.GetValueOrDefault(Route.Host)?.Issued is { } issued
            ? new(issued.Chain, issued.Key, issued.ObtainedAt, issued.NotAfter)
            : null;

    /// <summary>The program that sets the name's TXT record; null for HTTP-01.</summary>
    internal string? FindHook(ClusterState state) => UsesDns ? DnsHookCall.FindHook(state.Swarm?.Spec.Acme) : null;

    /// <summary>The reason why no order can be placed for a public name with the present settings; null if one can.</summary>
    internal string? FindBlocker(ClusterState state) =>
        state.Swarm?.Spec.Acme is null
            ? "no certificate authority is named: run \"orch swarm update --acme-directory letsencrypt\", or give the route a certificate"
        : UsesDns && FindHook(state) is null
            ? $"{(HostNames.IsWildcard(Route.Host) ? "a wildcard" : "the name")} is proved by a DNS record, and no program is named to set it: "
            + "run \"orch swarm update --acme-dns PROVIDER --acme-dns-env SECRET\", or name a hook with --acme-dns-hook"
        : null;

    /// <summary>A wildcard that fails must not take its names down, unless a name has asked for it.</summary>
    private static CertificateNeed? FindWildcard(ClusterState state, string host, ChallengeChoice challenge)
    {
        if (HostNames.WildcardFor(host) is not { } name || Find(state, name) is not { } wildcard)
            return null;
        if (challenge == ChallengeChoice.Wildcard)
            return wildcard;
        var record = state.SiteCertificates.GetValueOrDefault(name);
        var works = record?.Issued is not null
            ? record.Alert is null
            : record?.Failure is null or { Refusals: 0, Interruptions: < MaxInterruptions };
        return wildcard.Source == CertificateSource.Acme && works && wildcard.FindBlocker(state) is null ? wildcard : null;
    }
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
