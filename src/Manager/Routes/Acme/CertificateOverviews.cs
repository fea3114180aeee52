using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Describes a route's certificate from the replicated state alone, so that every manager says the same.</summary>
internal static class CertificateOverviews
{
    /// <summary>Returns null for a route without HTTPS. A name whose first order is on its way has neither an end nor a problem.</summary>
    internal static CertificateOverview? Build(ClusterState state, HttpRoute route, DateTimeOffset now)
    {
        if (route.Schemes == RouteSchemes.Http || CertificateNeed.Find(state, route.Host) is not { } need)
            return null;
        var served = need.Served(state);
        var isQueued = false;
        if (need.Wildcard is { } wildcard)
            (need, route) = (wildcard, wildcard.Route);
        var (nextOrder, problem) = need.Source == CertificateSource.Secret
            ? (null, SecretProblem(state, need, route, now))
            : Progress(state, need, now, ref isQueued);
        var expiry = served is null || now < served.WarnAt ? null
            : $"the certificate {(now < served.NotAfter ? "expires" : "has expired")} at {served.NotAfter:u}";
        return new()
        {
            Source = need.Source, NotAfter = served?.NotAfter, NextOrder = nextOrder, Problem = Join(expiry, problem),
            IsQueued = isQueued && expiry is null,
        };
    }

    private static string? SecretProblem(ClusterState state, CertificateNeed need, HttpRoute route, DateTimeOffset now)
    {
        var (chain, problem) = SecretCertificate.Read(need.Route, state.SecretData);
        return Join(
            route.Certificate is { } own && own != need.Route.Certificate
                ? $"secret {own} is not used, because another route of {route.Host} names secret {need.Route.Certificate}"
                : null,
            chain is not null && chain.NotBefore > now ? $"the certificate is not valid before {chain.NotBefore:u}" : problem);
    }

    private static (DateTimeOffset? NextOrder, string? Problem) Progress(
        ClusterState state, CertificateNeed need, DateTimeOffset now, ref bool isQueued)
    {
        var host = need.Route.Host;
        var record = state.SiteCertificates.GetValueOrDefault(host) ?? new() { Host = host };
        var next = Decision.Later(CertificatePlan.NextOrder(state, record, now), now);
        if (need.Source == CertificateSource.Private)
        {
            return (next, Join(
                record.Failure?.Message,
                PrivateCaIssuer.Permits(host) ? null : $"clients refuse the private CA for {host}: use a name such as {host}.internal"));
        }

        if (need.FindBlocker(state) is { } blocker)
            return (null, blocker);

        if (FindWait(state, record, need) is { } wait)
        {
            isQueued = true;
            return (null, wait);
        }

        // The addresses of a site behind NAT are no problem while it has a certificate and nothing fails.
        var addresses = record.Issued is null || record.Failure?.Refusals > 0 ? record.Addresses?.Problem : null;
        var (problem, account) = (Join(addresses, record.Failure?.Message), AccountPlan.Find(state));
        if (next <= now && account?.Failure is { } outage)
            return (Decision.Later(RetryPlan.RetryAt(state, outage, null, now), now), Join(addresses, outage.Message));
        var budget = RateBudget.NewOrders;
        var availableAt = budget.AvailableAt(account?.BudgetFullAt, now);
        if (record.Order is not null || record.Issued?.Issuer == account?.Directory || !(availableAt > next))
            return (next, problem);
        isQueued = problem is null;
        var turn = $"it waits for its turn: after {budget.Capacity} new names, one is ordered every {budget.Refill.TotalSeconds:0} s";
        return (availableAt, Join(problem, turn));
    }

    /// <summary>The name servers may take many minutes, and that is no failure.</summary>
    private static string? FindWait(ClusterState state, SiteCertificate record, CertificateNeed need)
    {
        var hasProvider = state.Swarm?.Spec.Acme?.DnsProvider is not null;
        if (hasProvider && record is { Issued: null, Failure: null, Order: not null, Challenge.Hook: not null })
            return "it waits until the name servers have its TXT record";
        return record.Failure is null && CertificatePlan.AwaitsAddress(state, record, need.UsesDns)
            ? "it waits until the name servers have its address records"
            : null;
    }

    private static string? Join(string? first, string? second) => first is null ? second : second is null ? first : $"{first}; {second}";
}
