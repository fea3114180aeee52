using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>
/// The part of the proxies' table that is the same on every node: everything but the backends. Its versions share their entries, so a
/// session keeps the one that it has sent, and finds the difference at the cost of that difference.
/// </summary>
internal sealed record ProxyTable
{
    internal static ProxyTable Empty { get; } = new();

    internal BTreeMap<ServiceId, ServiceRoutes> Routes { get; private init; } = BTreeMap<ServiceId, ServiceRoutes>.Empty;

    private ProxyConfig? Config { get; init; }

    private BTreeMap<string, HostCertificate> Certificates { get; init; } = BTreeMap<string, HostCertificate>.Empty;

    private BTreeMap<string, HttpChallenge> Challenges { get; init; } = BTreeMap<string, HttpChallenge>.Empty;

    /// <summary>The table of <paramref name="state"/>. This one is that of <paramref name="before"/>, and is kept if it is equal.</summary>
    internal ProxyTable After(ClusterState before, ClusterState state)
    {
        var (index, routes) = (state.RouteIndex, Routes);
        if (index.IsEmpty)
            return Empty;
        var withNewSecrets = state.Secrets.ChangesSince(before.Secrets)
            .SelectMany(change => index.UsingSecret((change.After ?? change.Before)!.Spec.Name), (_, service) => service.Id);
        var withNewPages = state.Configs.ChangesSince(before.Configs)
            .SelectMany(change => index.UsingConfig((change.After ?? change.Before)!.Spec.Name), (_, service) => service.Id);
        var switched = state.Maintenances.ChangesSince(before.Maintenances)
            .SelectMany(change => state.ServiceIndex.InStack(change.Key), (_, service) => service.Id);
        var changed = index.ByService.ChangesSince(before.RouteIndex.ByService).ToList();
        var successors = changed.SelectMany(change => new[] { change.Before, change.After }).Where(service => service is { IsPruned: true })
            .SelectMany(service => service!.All).SelectMany(index.Claiming, (_, service) => service.Id);
        foreach (var id in changed.Select(change => change.Key).Union(successors).Union(withNewSecrets).Union(withNewPages).Union(switched))
            routes = routes.SetOrRemove(id, index.ByService.TryGetValue(id, out var service) ? ServedRoutes.From(state, service) : null);
        var (certificates, challenges) = CertificateFeedPlan.Plan(before, state);
        var next = this with
        {
            Config = index.Config,
            Routes = routes,
            Certificates = certificates.Aggregate(Certificates, (all, c) => all.SetOrRemove(c.Host, c.Chain is null ? null : c)),
            Challenges = challenges.Aggregate(Challenges, (all, c) => all.SetOrRemove(c.Token, c.KeyAuthorization is null ? null : c)),
        };
        return next == this ? this : next;
    }

    internal ProxyChanges ChangesSince(ProxyTable earlier) => new()
    {
        Complete = ReferenceEquals(earlier, Empty),
        Config = ReferenceEquals(Config, earlier.Config) ? null : Config! with { Traefik = null }, // the routes have its effect
        Routes = [.. Routes.ChangesSince(earlier.Routes).Select(change => change.After ?? new() { ServiceId = change.Key })],
        Certificates = [.. Certificates.ChangesSince(earlier.Certificates).Select(change => change.After ?? new() { Host = change.Key })],
        Challenges = [.. Challenges.ChangesSince(earlier.Challenges).Select(change => change.After ?? new(change.Key, null))],
    };
}
