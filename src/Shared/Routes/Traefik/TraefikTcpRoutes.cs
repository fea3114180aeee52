using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Makes the TCP routes of a service from its TCP routers. No client may get less protection than Traefik would give it.</summary>
internal static class TraefikTcpRoutes
{
    /// <summary>The problems go to <paramref name="labels"/>. It ends after more routes than a service can have.</summary>
    internal static EffectiveRoutes Read(TraefikLabels labels, TraefikSetup setup, ServiceSpec spec)
    {
        var routers = new List<TraefikTcpRouter>();
        foreach (var section in labels.Sections(TraefikLabels.TcpRouters))
        {
            if (section.Find("rule") is not { } rule)
                labels.Problems.Add(section.Labels[0].Key, "not served: the router has no rule");
            else if (!setup.ReadsTcp)
                labels.Problems.Add(rule.Key, $"not served: a TCP route needs orch {ClusterCapabilities.TcpRoutes.Release} on every node");
            else
                routers.Add(new(section, rule, labels, setup, spec.Name));
        }

        var chosen = new List<(TraefikTcpRouter Router, HttpRoute Route, bool IsServed)>();
        var all = routers.OrderByDescending(router => router.Priority)
            .SelectMany(router => router.ListRoutes(), (router, made) => (router, made.Route, made.IsServed));
        foreach (var (router, route, isServed) in all.Take(RouteValidation.MaxRoutes + 1))
        {
            if (Publishes(spec, route.Published))
                labels.Problems.Add(router.Rule.Key, $"not served: the service publishes port {route.Published} itself, under 'ports'");
            else if (chosen.Find(earlier => Covers(earlier.Route, route)).Router is not { } first)
                chosen.Add((router, route, isServed));
            else if (first != router)
                labels.Problems.Add(router.Rule.Key, $"not served at {RouteClaim.From(route)}: {first.Rule.Key} has priority");
        }

        return new(
            [.. chosen.Where(one => one.IsServed).Select(one => one.Route)],
            [.. chosen.Where(one => !one.IsServed).Select(one => EffectiveRoutes.Withhold(one.Route))], []);
    }

    /// <summary>The proxy and the published port would compete for the port at every start of a node.</summary>
    private static bool Publishes(ServiceSpec spec, int? number) =>
        (spec.EndpointSpec?.Ports ?? []).Any(port => port is { Protocol: not ("udp" or "sctp") } && port.PublishedPort == number);

    private static bool Covers(HttpRoute earlier, HttpRoute route) =>
        earlier.Published == route.Published && new RuleCondition { Host = earlier.Host }.CoversHost(route.Host);
}
