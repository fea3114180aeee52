using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Makes the routes of a service from its labels for Traefik.</summary>
/// <remarks>
/// Traefik chooses a router for each scheme by priority, and the proxy chooses a route for both schemes by the longest path. So each
/// router is split into branches, one for each scheme and condition. Branches that Traefik would never choose are removed, and the two
/// that remain for a host and a path become one route. No request may get less protection than Traefik would give it.
/// </remarks>
internal sealed class TraefikRoutes(TraefikProblems problems, TraefikSupport support)
{
    private const int MaxBranches = 4 * RouteValidation.MaxRoutes;

    private readonly List<HttpRoute> routes = [];
    private readonly List<HttpRoute> withheld = [];

    /// <param name="shared">The definitions of a middleware in the labels of all services, by its name.</param>
    internal static EffectiveRoutes Read(ServiceSpec spec, TraefikSetup setup, Func<string, IEnumerable<TraefikSection>>? shared)
    {
        var labels = TraefikLabels.Read(spec);
        var asked = new SortedSet<string>(StringComparer.Ordinal);
        var sections = labels.Sections("routers").ToList();
        var tcpRouters = labels.Sections(TraefikLabels.TcpRouters).Count();
        if (Math.Max(sections.Count, setup.ReadsTcp ? tcpRouters : 0) > TraefikLabels.MaxRouters)
            return TooLarge($"{TraefikLabels.MaxRouters} routers");
        var routers = new List<TraefikRouter>();
        foreach (var section in sections)
        {
            if (section.Find("rule") is { } rule)
                routers.Add(new(section, rule, labels, spec.Name, new(Find, setup, labels.Problems)));
            else
                labels.Problems.Add(section.Labels[0].Key, "not served: the router has no rule, and orch has no default rule");
        }

        if (sections.Count == 0 && !labels.Sections("middlewares").Any() && labels.Sections("services").FirstOrDefault() is { } unused)
            labels.Problems.Add(unused.Labels[0].Key, "not served: the service has no router, and orch has no default rule");
        var made = new TraefikRoutes(labels.Problems, setup.Support);
        var tcp = TraefikTcpRoutes.Read(labels, setup, spec);
        if (!made.TryAdd(routers, tcp) || made.routes.Count + made.withheld.Count > RouteValidation.MaxRoutes
            || made.routes.Sum(RouteText.Length) > RouteValidation.MaxTotalLength)
            return TooLarge($"{RouteValidation.MaxRoutes} routes or {RouteValidation.MaxTotalLength} characters of routes");
        if (made.routes.SelectMany(RoutePatterns.List).Distinct(StringComparer.Ordinal).Count() > RoutePatterns.MaxPatterns)
            return TooLarge($"{RoutePatterns.MaxPatterns} different patterns");
        var isExposed = routers.Count + tcp.Routes.Count == 0 || TraefikExposure.IsExposed(spec, setup, labels.Problems);
        var result = new EffectiveRoutes(made.routes, made.withheld, labels.Problems.ToList())
        {
            SharedMiddlewares = [.. asked], FileMiddlewares = [.. routers.SelectMany(router => router.FileMiddlewares).Distinct()],
        };
        return labels.Malformed is null && isExposed
            ? result
            : result with { Routes = [], Withheld = [.. made.withheld, .. made.routes.Select(EffectiveRoutes.Withhold)] };

        IEnumerable<TraefikSection> Find(string name)
        {
            if (labels.Find("middlewares", name) is { } own)
                return [own];
            asked.Add(name);
            return shared?.Invoke(name) ?? [];
        }

        static EffectiveRoutes TooLarge(string limit) =>
            new([], [], [$"the service has no routes: Traefik's labels make more than {limit}"]);
    }

    /// <summary>False if there are too many branches.</summary>
    private bool TryAdd(List<TraefikRouter> routers, EffectiveRoutes tcp)
    {
        var written = routers.SelectMany(Branches).Take(MaxBranches + 1).ToList();
        var hosts = written.Select(branch => branch.Condition.Host).Distinct().ToList();

        // The proxy prefers a host's own routes to those of a wildcard, so a wildcard's protection is repeated for each of its hosts.
        var repeated = written.Where(b => b.Condition.Host[0] == '*' && (b.Router.IsProtected || b.Redirect is not null))
            .SelectMany(branch => hosts.Where(host => host != branch.Condition.Host && branch.Condition.CoversHost(host))
                .Select(host => branch with { Condition = branch.Condition with { Host = host }, IsImplied = true }));
        var all = written.Concat(repeated).Take(MaxBranches + 1).ToList();
        if (all.Count > MaxBranches)
            return false;
        foreach (var host in all.GroupBy(branch => branch.Condition.Host).OrderBy(host => host.Key, StringComparer.Ordinal))
            AddHost(support >= TraefikSupport.Pages ? ClientBranches.Separate([.. host]) : [.. host]);

        // A router on another entry point is shown as withheld, unless a router on the proxy's own has the same requests.
        var claims = routes.Concat(withheld).Select(RouteClaim.From).ToHashSet();
        withheld.AddRange(routers.Where(router => router.Schemes.Count == 0).SelectMany(router => router.Conditions)
            .Where(c => c.Unknown is null && c.Host != HostNames.Any).Select(c => At(c, new() { Schemes = RouteSchemes.Http }))
            .Where(route => claims.Add(RouteClaim.From(route))));
        routes.AddRange(tcp.Routes);
        withheld.AddRange(tcp.Withheld);
        return true;
    }

    private IEnumerable<RouterBranch> Branches(TraefikRouter router)
    {
        if (router.Conditions.Count == 0)
            problems.Add(router.Rule.Key, "not served: no request can match the rule");
        foreach (var condition in router.Conditions)
        {
            if (condition.Unknown is { } reason)
                problems.Add(router.Rule.Key, $"not served: {reason}");
            foreach (var scheme in condition.Unknown is null || router.IsProtected ? router.Schemes : [])
                yield return new(router, condition, scheme) { IsImplied = router.HasDefaultSchemes && scheme == "https" };
        }
    }

    private void AddHost(List<RouterBranch> branches)
    {
        var host = branches[0].Condition.Host;
        var secure = branches.FindAll(branch => branch.Scheme == "https");

        // Beside a router with TLS, one without it is meant for HTTP. Its requests by HTTPS would avoid the other's middlewares.
        if (secure.Exists(branch => !branch.Router.HasDefaultSchemes && !branch.IsImplied))
            secure.RemoveAll(branch => branch.Router.HasDefaultSchemes && !branch.Router.IsProtected);
        if (RouteValidation.Check(new() { Host = host }) is [var noTls, ..])
        {
            foreach (var branch in secure.Where(b => (!b.IsImplied || b.Router.IsOnlyHttps) && b.Condition.Unknown is null))
                problems.Add(branch.Router.Rule.Key, $"not served by HTTPS: {noTls.Message.Split(':')[0]}");
            secure.Clear();
        }

        var (http, https) = (Chosen(branches.Where(branch => branch.Scheme == "http")), Chosen(secure));
        List<RouterBranch> all = [.. https, .. http];
        foreach (var pair in all.GroupBy(branch => branch.Condition.Key, StringComparer.Ordinal)
            .OrderBy(pair => pair.First().Condition.Path, StringComparer.Ordinal))
        {
            var (plain, tls) = (pair.FirstOrDefault(b => b.Scheme == "http"), pair.FirstOrDefault(b => b.Scheme == "https"));

            // A redirect to HTTPS needs no route of its own, unless a shorter path would serve its requests by HTTP.
            if (tls is null && plain!.RedirectsToHttps && http.Exists(b => !b.RedirectsToHttps && b.Condition.CoversPath(plain.Condition)))
                tls = https.Find(b => b.Condition.Covers(plain.Condition)) ?? plain with { IsCovered = true };
            if (Add(pair.First().Condition, plain, tls) is { Redirect: null } route)
                routes.AddRange(PathRedirects(route, tls ?? plain!, all));
        }
    }

    /// <summary>The redirects of the single paths for which no other branch of the host has a path that is as long.</summary>
    private static IEnumerable<HttpRoute> PathRedirects(HttpRoute route, RouterBranch own, List<RouterBranch> all) =>
        from redirect in own.Router.PathRedirects.DistinctBy(redirect => redirect.From)
        let path = new RuleCondition { Path = redirect.From, Match = PathMatch.Exact }
        where own.Condition.Match != PathMatch.Exact && own.Condition.CoversPath(path)
            && !all.Exists(other => other.Condition.CoversPath(path) && !other.Condition.CoversPath(own.Condition))
        select redirect.Before(route);

    /// <summary>The branches of one host and scheme that get requests in Traefik, the highest priority first.</summary>
    private List<RouterBranch> Chosen(IEnumerable<RouterBranch> branches)
    {
        var chosen = new List<RouterBranch>();
        foreach (var branch in branches.OrderByDescending(b => b.Router.Priority).ThenByDescending(b => b.Router.IsProtected)
            .ThenBy(b => b.Condition.Path?.Length ?? 0).ThenBy(b => b.Condition.Match))
        {
            var own = branch.Condition;

            // A router for some clients leaves the others to routers with longer paths.
            var earlier = chosen.Find(other => other.Condition.Covers(own)
                && (other.Condition is { Clients.Count: 0 } or { Unknown: not null } || own.CoversPath(other.Condition)));
            if (earlier is null)
            {
                // The proxy prefers the longer path, so a router with filters and a higher priority is repeated there.
                foreach (var other in chosen.FindAll(other => other.Condition.Filters.Count > 0 && other.Condition.CoversPath(own)))
                {
                    var repeated = other.Condition with { Path = own.Path, Match = own.Match };
                    if (chosen.Count < MaxBranches && !chosen.Exists(known => known.Condition.Key == repeated.Key))
                        chosen.Add(other with { Condition = repeated, IsImplied = true });
                }

                chosen.Add(branch);
            }
            else if (earlier.Condition.Unknown is not null || earlier.IsCovered)
            {
                problems.Add(branch.Router.Rule.Key, $"not served: {earlier.Router.Rule.Key} may protect some of its requests");
                if (!chosen.Exists(other => other.Condition.Key == own.Key))
                    chosen.Add(branch with { IsCovered = true });
            }
            else if (earlier.Router != branch.Router && !branch.IsImplied && !earlier.RedirectsToHttps)
            {
                problems.Add(branch.Router.Rule.Key, $"not served at {own.Host}{own.Path}: {earlier.Router.Rule.Key} has priority");
            }
        }

        return chosen;
    }

    /// <summary>Returns the route if it is served.</summary>
    private HttpRoute? Add(RuleCondition condition, RouterBranch? http, RouterBranch? https)
    {
        var main = https ?? http!;
        if (main is { RedirectsToHttps: true, IsCovered: false })
            return null;
        if (main.Served() is not { } route)
        {
            foreach (var (key, reason) in main.Blockers.Concat(http?.Blockers ?? []))
                problems.Add(key, $"the route is not served: {reason}");
            if (!main.IsForTraefik && (condition.Host != HostNames.Any || condition.Unknown is null))
                withheld.Add(At(condition, WithChallenge(new() { Schemes = https is null ? RouteSchemes.Http : RouteSchemes.Https })));
            return null;
        }

        var schemes = https is null ? RouteSchemes.Http
            : http?.Served() is { } plain && !http.RedirectsToHttps && RouteText.AreEqual(plain, route) ? RouteSchemes.Both
            : RouteSchemes.Https;
        if (schemes == RouteSchemes.Https && http is { RedirectsToHttps: false })
        {
            var causes = http.Blockers.DefaultIfEmpty(new(http.Router.Rule.Key, "a route has the same options for both"));
            foreach (var (key, reason) in causes.Where(cause => !cause.IsMissingRedirect))
                problems.Add(key, $"HTTP is redirected to HTTPS instead: {reason}");
        }

        var isTemporary = http is { RedirectsToHttps: true, IsTemporaryRedirect: true };
        route = At(condition, WithChallenge(route with { Schemes = schemes, HasTemporaryHttpsRedirect = isTemporary }));
        if (route.Redirect is not null && RouteValidation.Check(route) is [var problem, ..])
        {
            problems.Add(main.Router.Rule.Key, $"the route is not served: {problem.Message}");
            withheld.Add(EffectiveRoutes.Withhold(route));
            return null;
        }

        routes.Add(route);
        return route;

        HttpRoute WithChallenge(HttpRoute made) => https is null ? made
            : made with { Challenge = https.Router.Tls.ChooseChallenge(condition.Host) };
    }

    private static HttpRoute At(RuleCondition condition, HttpRoute route) => route with
    {
        Host = condition.Host, Path = condition.Path, Match = condition.Path is null ? default : condition.Match,
        Conditions = condition.Filters,
    };
}
