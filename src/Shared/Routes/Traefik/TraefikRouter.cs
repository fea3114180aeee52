using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>One of Traefik's routers, with its service and its middlewares.</summary>
internal sealed class TraefikRouter
{
    /// <summary>The option with the length of a translated rule as it was written, which is its default priority.</summary>
    internal const string RuleLength = "rule length";

    /// <summary>Reasons that block a TCP router too.</summary>
    internal const string TwoListsOfClients = "both the rule and a middleware list clients, and a route has one list",
        MayProtect = "orch does not understand it, and the route may need it as a protection";

    // Entry points are defined in Traefik's own configuration, so only their names tell what they are.
    private static readonly string[] HttpNames = ["http", "web", "insecure", "webinsecure", "webhttp", "http80", "web80"];
    private static readonly string[] HttpsNames =
        ["https", "websecure", "websecured", "secure", "webhttps", "webssl", "webtls", "ssl", "tls", "https443", "web443"];

    private readonly TraefikProblems problems;
    private readonly List<RouteBlocker> blockers = [];

    /// <param name="rule">The option <c>rule</c> of <paramref name="router"/>.</param>
    /// <param name="serviceName">The name of the cluster's service that has the labels.</param>
    /// <param name="middlewares">New, for this router.</param>
    internal TraefikRouter(
        TraefikSection router, TraefikLabel rule, TraefikLabels labels, string serviceName, TraefikMiddlewares middlewares)
    {
        (problems, Rule) = (labels.Problems, rule);
        Conditions = TraefikRule.Parse(rule.Value, middlewares.Setup.IsExtended);
        Priority = long.TryParse(router.Find(RuleLength)?.Value, CultureInfo.InvariantCulture, out var length) ? length : rule.Value.Length;
        Tls = new(middlewares.Setup);
        ReadEntryPoints(router, middlewares);
        foreach (var label in router.Labels)
            Read(label, middlewares);
        (Redirects, PathRedirects, FileMiddlewares) = (middlewares.Redirects, middlewares.PathRedirects, middlewares.FromFile);
        blockers.AddRange(middlewares.Blockers);
        if (Schemes.Contains("https") && Tls.FindBlocker() is { } options)
            blockers.Add(new(options, TraefikTls.MayDemandCertificate));
        Route = WithService(middlewares.Route, router.Find("service"), labels, serviceName);
        foreach (var problem in RouteValidation.Check(Route with { Host = "localhost" }))
            blockers.Add(new((problem.Where == "port" ? null : router.Find("middlewares"))?.Key ?? rule.Key, problem.Message));
        if (Route.Allow.Count > 0 && Conditions.Any(condition => condition.Clients.Count > 0))
            blockers.Add(new(rule.Key, TwoListsOfClients));
        foreach (var problem in Conditions.Where(c => c.Clients.Count > 0)
            .SelectMany(c => RouteValidation.Check(new() { Host = "localhost", Allow = c.Clients })))
            blockers.Add(new(rule.Key, problem.Message));
    }

    internal TraefikLabel Rule { get; }

    internal IReadOnlyList<RuleCondition> Conditions { get; }

    internal TraefikTls Tls { get; }

    /// <summary>Of the routers that match a request, Traefik takes the one with the highest.</summary>
    internal long Priority { get; private set; }

    /// <summary>The options of its routes, without host, path and schemes.</summary>
    internal HttpRoute Route { get; }

    internal IReadOnlyList<TraefikRedirect> Redirects { get; }

    internal IReadOnlyList<TraefikPathRedirect> PathRedirects { get; }

    internal IReadOnlyList<string> FileMiddlewares { get; }

    /// <summary>The labels because of which its requests must not be forwarded.</summary>
    internal IReadOnlyList<RouteBlocker> Blockers => blockers;

    /// <summary>Set if its service is not the tasks of the labelled service. A router that redirects does not need one.</summary>
    internal RouteBlocker? MissingService { get; private set; }

    /// <summary>Its service is Traefik's own dashboard or API.</summary>
    internal bool IsForTraefik { get; private set; }

    /// <summary><c>http</c> and <c>https</c>; empty if it has only entry points of other names.</summary>
    internal IReadOnlyList<string> Schemes { get; private set; } = [];

    /// <summary>Its labels name neither TLS nor an entry point, so Traefik's own configuration decides whether it gets HTTPS.</summary>
    internal bool HasDefaultSchemes { get; private set; }

    /// <summary>One of its entry points redirects HTTP.</summary>
    internal bool IsOnlyHttps { get; private set; }

    /// <summary>Whether its requests would be open to more clients if another router took them.</summary>
    internal bool IsProtected => blockers.Count > 0 || MissingService is not null || Route.BasicAuth is not null || Route.Allow.Count > 0
        || Route.ForwardAuth is not null || Route.RedirectRules.Count > 0 || Redirects.Any(redirect => redirect.IsToUrl);

    internal static string? SchemeOf(string entryPoint) =>
        string.Concat(entryPoint.ToLowerInvariant().Where(c => c is not ('-' or '_'))) is var name && HttpNames.Contains(name) ? "http"
        : HttpsNames.Contains(name) ? "https"
        : null;

    private void Read(TraefikLabel label, TraefikMiddlewares middlewares)
    {
        switch (label.Name)
        {
            case "middlewares":
                middlewares.Apply(label);
                break;
            case "priority" when long.TryParse(label.Value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var priority):
                // A priority that puts a longer path first, or all paths last, agrees with the proxy's order.
                if (priority > Priority && Conditions.Any(condition => condition is { Path: null, Filters.Count: 0 }))
                    problems.Add(label.Key, "it counts only among the routers of this service; between services, the longest path wins");
                Priority = priority == 0 ? Priority : priority;
                break;
            case "rule" or RuleLength or "rulesyntax" or "entrypoints" or "service":
                break;
            case var name when name.StartsWith("observability.", StringComparison.Ordinal) || Tls.TryRead(label, name):
                break;
            default:
                blockers.Add(new(label.Key, MayProtect));
                break;
        }
    }

    /// <summary>A router with TLS takes only HTTPS requests, on whichever entry point.</summary>
    private void ReadEntryPoints(TraefikSection router, TraefikMiddlewares middlewares)
    {
        var setup = middlewares.Setup;
        var hasTls = TraefikTls.IsUsedBy(router);
        var label = router.Find("entrypoints");
        var names = label is { Items: [_, ..] named } ? named : [.. setup.DefaultEntryPoints()];
        var served = Array.FindAll(names, name => setup.SchemeOf(name) is not null);
        (Schemes, HasDefaultSchemes) = label is { Items: [_, ..] } || served.Length < names.Length
            ? ([.. served.Select(name => hasTls ? "https" : setup.SchemeOf(name)!).Distinct()], false)
            : ((IReadOnlyList<string>)(hasTls ? ["https"] : ["http", "https"]), !hasTls);
        foreach (var name in label is null && served.Length > 0 ? [] : names.Except(served, StringComparer.Ordinal))
        {
            problems.Add(
                (label ?? Rule).Key, $"not served on the entry point {name}, which may be private: the proxy's are web and websecure");
        }

        var isTemporary = false;

        // A route has one set of options, so it gets the middlewares of all its entry points.
        foreach (var option in served.Select(setup.FindEntryPoint).SelectMany(entryPoint => entryPoint?.Labels ?? []))
        {
            if (option.Name == "http.middlewares")
                middlewares.Apply(option);
            else if (option.Name == "http.redirections.entrypoint.to")
                IsOnlyHttps = true;
            else if (option.Name == "http.redirections.entrypoint.permanent")
                isTemporary = option.Flag == false;
            else if (option.Name.StartsWith("http.tls", StringComparison.Ordinal))
                Tls.TryRead(option, option.Name["http.".Length..]);
        }

        if (IsOnlyHttps)
            middlewares.RedirectToHttps(isTemporary);
    }

    private HttpRoute WithService(HttpRoute route, TraefikLabel? reference, TraefikLabels labels, string serviceName)
    {
        var services = labels.Sections("services").ToList();
        var name = reference is { Value.Length: > 0 } ? TraefikMiddlewares.LocalName(reference.Value) : null;
        if ((name is null ? (services is [var only] ? only : null) : services.Find(s => s.Name == name)) is { } service)
            return service.Labels.Aggregate(route, WithServiceOption);

        // Without labels for a service, Traefik defines one with the name of the cluster's service.
        if (services.Count > 0 || (name is not null && name != serviceName.ToLowerInvariant().Replace('_', '-')))
        {
            IsForTraefik = name?.EndsWith("@internal", StringComparison.Ordinal) == true;
            MissingService = new(reference?.Key ?? Rule.Key, name is null ? "the labels define several services, and the router names none"
                : IsForTraefik ? $"{name} is a part of Traefik"
                : $"a route leads to the service that has its labels, and these do not define {name}");
        }

        return route;
    }

    private HttpRoute WithServiceOption(HttpRoute route, TraefikLabel label)
    {
        switch (label.Name)
        {
            case "loadbalancer.server.port"
                when ushort.TryParse(label.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var port):
                return route with { Port = port };
            case "loadbalancer.server.scheme" when label.Value is "http" or "https" or "h2c":
                return route with
                {
                    Protocol = label.Value switch { "https" => BackendProtocol.Https, "h2c" => BackendProtocol.H2c, _ => default },
                };
            case "loadbalancer.sticky.cookie.name" when label.Value.Length > 0:
                return route with { StickyCookie = label.Value };
            case "loadbalancer.sticky" or "loadbalancer.sticky.cookie" when label.Flag == false:
            case "loadbalancer.passhostheader" when label.Flag == true:
                return route;
            case var name when name.StartsWith("loadbalancer.sticky", StringComparison.Ordinal):
                if (name.Split('.') is [_, _, _, not ("secure" or "httponly" or "name"), ..] && label.Value is not ("lax" or "Lax"))
                    problems.Ignore(label);
                return route with { StickyCookie = route.StickyCookie ?? RouteKeys.DefaultStickyCookie };
            case "loadbalancer.server.port" or "loadbalancer.server.scheme":
                MissingService = new(label.Key, $"'{label.Value}' is not a {label.Name.Split('.')[^1]} of a task");
                return route;
            case var name when name == "loadbalancer.server.url" || !name.StartsWith("loadbalancer.", StringComparison.Ordinal):
                MissingService = new(label.Key, "a route leads only to the tasks of its service");
                return route;
            case "loadbalancer.responseforwarding.flushinterval":
                return route; // the proxy holds nothing back
            case var name when name.StartsWith("loadbalancer.healthcheck.", StringComparison.Ordinal):
                problems.Ignore(label, "the proxy follows the service's own health check and readiness check");
                return route;
            default:
                problems.Ignore(label);
                return route;
        }
    }
}
