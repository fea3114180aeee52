using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Turns the middlewares of one router into the options of a route.</summary>
/// <param name="find">The definitions of a middleware by its name.</param>
internal sealed class TraefikMiddlewares(Func<string, IEnumerable<TraefikSection>> find, TraefikSetup setup, TraefikProblems problems)
{
    internal const int MaxMiddlewares = 32;

    private readonly HashSet<string> applied = new(StringComparer.Ordinal);
    private readonly TraefikHeaders headers = new(problems);
    private readonly List<TraefikRedirect> redirects = [];
    private readonly List<TraefikPathRedirect> pathRedirects = [];
    private readonly List<RouteBlocker> blockers = [];
    private HttpRoute route = new();

    internal TraefikSetup Setup => setup;

    /// <summary>The middlewares of Traefik's own configuration that labels name.</summary>
    internal List<string> FromFile { get; } = [];

    private TraefikExtensions Extensions => field ??= new(problems, Block);

    /// <summary>The route, without its host and path.</summary>
    internal HttpRoute Route => route with { RequestHeaders = headers.Request, ResponseHeaders = headers.Response };

    internal IReadOnlyList<TraefikRedirect> Redirects => redirects;

    internal IReadOnlyList<TraefikPathRedirect> PathRedirects => pathRedirects;

    /// <summary>The labels without which the route would be open to more clients, or would lead to other paths of the tasks.</summary>
    internal IReadOnlyList<RouteBlocker> Blockers => blockers;

    /// <summary>The name of a router's service or middleware without the provider, if that is the one of labels.</summary>
    internal static string LocalName(string reference) =>
        reference.ToLowerInvariant() is var name && name.Split('@') is [var local, "docker" or "swarm"] ? local : name;

    /// <param name="list">A router's or a chain's list of middlewares. Each is applied once, which also ends a cycle of chains.</param>
    internal void Apply(TraefikLabel list)
    {
        // A name without a provider belongs to the provider of the list. An entry point has none, and may mean a service's middleware.
        var isFromLabel = list.Key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase);
        var isFromEntryPoint = list.Key.StartsWith("entrypoints.", StringComparison.OrdinalIgnoreCase);
        var names = list.Items.Select(LocalName).Zip(list.Items, (name, item) =>
            isFromLabel || item.Contains('@', StringComparison.Ordinal) || (isFromEntryPoint && setup.FindMiddleware(name) is null)
                ? name
                : name + TraefikSetup.FileProvider);
        foreach (var name in names.Where(applied.Add))
        {
            if (applied.Count > MaxMiddlewares)
            {
                Block(list, $"a router has at most {MaxMiddlewares} middlewares");
                return;
            }

            if (name.Split('@') is [var local, "file"] && setup.FindMiddleware(local) is { } given)
                ApplyFromFile(given, isFromLabel);
            else if (name.Contains('@', StringComparison.Ordinal))
                Block(list, $"the middleware {name} is in Traefik's own configuration: give its file with --traefik-config");
            else if (find(name).ToList() is not [var first, .. var others])
                BlockUndefined(list, name);
            else if (!others.TrueForAll(first.IsSame))
                Block(list, $"other services define the middleware {name} in different ways");
            else
                Apply(first);
        }
    }

    internal void RedirectToHttps(bool isTemporary) => redirects.Add(TraefikRedirect.ToHttps with { IsTemporary = isTemporary });

    private void ApplyFromFile(TraefikSection middleware, bool isFromLabel)
    {
        if (isFromLabel)
            FromFile.Add(middleware.Name);
        Apply(middleware);
    }

    private void Apply(TraefikSection middleware)
    {
        foreach (var label in middleware.Labels)
            Apply(label, middleware);
        var first = middleware.Labels[0];
        var needed = first.Name.Split('.')[0] switch
        {
            "basicauth" when middleware.Find("basicauth.usersfile") is null => "basicauth.users",
            ("ipallowlist" or "ipwhitelist") and var kind => kind + ".sourcerange",
            "redirectscheme" => "redirectscheme.scheme",
            "forwardauth" => "forwardauth.address",
            "replacepathregex" => "replacepathregex.regex",
            _ => null,
        };
        if (needed is not null && middleware.Find(needed) is not { Items.Length: > 0 })
            Block(first, $"the middleware needs {needed}");
    }

    private void Apply(TraefikLabel label, TraefikSection middleware)
    {
        if (setup.IsExtended && Extensions.Apply(route, label, middleware) is { } extended)
        {
            route = extended;
            return;
        }

        switch (label.Name.Split('.', 2))
        {
            case ["chain", "middlewares"]:
                Apply(label);
                break;
            case ["redirectscheme", "scheme"] when label.Value == "https":
                RedirectToHttps(isTemporary: middleware.Find("redirectscheme.permanent")?.Flag != true);
                break;
            case ["headers", "sslredirect" or "ssltemporaryredirect"] when label.Flag == true:
                RedirectToHttps(isTemporary: middleware.Find("headers.ssltemporaryredirect")?.Flag == true);
                break;
            case ["errors", ..] when setup.Support >= TraefikSupport.Pages:
                if (label == middleware.Labels[0])
                    AddErrorService(middleware);
                break;
            case ["redirectregex", "regex"]:
                Redirect(label, middleware);
                break;
            case ["redirectscheme", "permanent"] or ["redirectregex", "permanent" or "replacement"] or ["stripprefix", "forceslash"]:
            case ["redirectscheme", "port"] when label.Value == "443":
            case ["headers", "sslredirect" or "ssltemporaryredirect"] or ["basicauth", "realm"] or ["ratelimit", "period" or "burst"]:
            case ["retry", ..] or ["buffering", "memrequestbodybytes" or "memresponsebodybytes" or "retryexpression"]:
            case ["contenttype", "autodetect"] when label.Flag == false:
                break; // read with another option of the middleware, or the proxy's own behaviour
            case ["stripprefix", "prefixes"] when route.StripPrefixes.Count == 0:
                route = route with { StripPrefixes = label.Items };
                break;
            case ["basicauth", "users"] when route.BasicAuth is null:
                route = route with { BasicAuth = new() { Users = label.Items, Realm = middleware.Find("basicauth.realm")?.Value } };
                break;
            case ["basicauth", "removeheader"]:
                if (label.Flag != false)
                    headers.Request["Authorization"] = "";
                break;
            case ["ipallowlist" or "ipwhitelist", "sourcerange"] when route.Allow.Count == 0:
                route = route with { Allow = label.Items };
                break;
            case ["stripprefix", "prefixes"] or ["basicauth", "users"] or ["ipallowlist" or "ipwhitelist", "sourcerange"]:
                Block(label, "the router has two middlewares of this kind, and a route can have one");
                break;
            case ["ratelimit", "average"] when route.RateLimit is null:
                RateLimit(label, middleware);
                break;
            case ["buffering", "maxrequestbodybytes"]:
                if (Number(label) is > 0 and var bytes)
                    route = route with { MaxBody = Math.Min(bytes, route.MaxBody ?? bytes) };
                break;
            case ["headers", not "allowedhosts"]:
                headers.Add(label, middleware);
                break;
            case ["ratelimit" or "buffering" or "compress" or "errors" or "circuitbreaker" or "inflightreq", ..]:
            case ["contenttype" or "grpcweb", ..] or ["redirectscheme", "port"] or ["ipallowlist", "rejectstatuscode"]:
                problems.Ignore(label);
                break;
            case ["basicauth", "usersfile"]:
                Block(label, "the file is in Traefik's container; use basicauth.users, or basic_auth under x-orch.routes");
                break;
            default:
                Block(label, "orch has no such option, and the route may need it as a protection");
                break;
        }
    }

    private void Redirect(TraefikLabel pattern, TraefikSection middleware)
    {
        var replacement = middleware.Find("redirectregex.replacement")?.Value ?? "";
        const string Reason = "a route redirects one path, or all of its paths to another host or to one URL";
        var isPermanent = middleware.Find("redirectregex.permanent")?.Flag == true;
        if (TraefikRedirect.Parse(pattern.Value, replacement) is { } redirect)
            redirects.Add(redirect with { IsTemporary = !isPermanent });
        else if (TraefikPathRedirect.Parse(pattern.Value, replacement, setup.Support) is { } single)
            pathRedirects.Add(single with { IsTemporary = !isPermanent });
        else if (setup.IsExtended)
            route = route with { RedirectRules = [.. route.RedirectRules, Rule()] };
        else if (TraefikRedirect.MayProtect(pattern.Value, replacement))
            Block(pattern, $"the redirect may keep clients from some paths, and {Reason}");
        else
            problems.Ignore(pattern, Reason);

        RewriteRule Rule() => TraefikPatterns.Rule(pattern.Value, replacement) with { IsPermanent = isPermanent };
    }

    private void AddErrorService(TraefikSection middleware)
    {
        if (route.ErrorService is not null)
            problems.Ignore(middleware.Labels[0], "a route has one middleware of this kind");
        else if (TraefikErrors.Read(middleware) is { } config)
            route = route with { ErrorService = config with { CoversLogin = route.ForwardAuth is null } };
        else
            problems.Ignore(middleware.Labels[0], "it needs valid statuses, a query, and a service that labels define");
    }

    /// <summary>Traefik's defaults are a period of one second and a burst of one request.</summary>
    private void RateLimit(TraefikLabel average, TraefikSection middleware)
    {
        var time = middleware.Find("ratelimit.period");
        if ((time is null ? TimeSpan.FromSeconds(1) : GoDuration.Parse(time.Value) ?? GoDuration.Parse(time.Value + "s")) is not { } period)
        {
            Block(time!, $"'{time!.Value}' is not a duration");
            return;
        }

        var burst = middleware.Find("ratelimit.burst") is { } size ? Math.Max(1, Number(size)) : 1;
        if (Number(average) is > 0 and var requests)
        {
            route = route with
            {
                RateLimit = new() { Requests = int.CreateSaturating(requests), Period = period, Burst = int.CreateSaturating(burst) },
            };
        }
    }

    private long Number(TraefikLabel label)
    {
        if (!long.TryParse(label.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            Block(label, $"'{label.Value}' is not a whole number");
        return number;
    }

    private void BlockUndefined(TraefikLabel list, string name) => blockers.Add(new(list.Key, $"no service defines the middleware {name}")
    {
        IsMissingRedirect = name.Contains("redirect", StringComparison.Ordinal) || name.Contains("https", StringComparison.Ordinal),
    });

    private void Block(TraefikLabel label, string reason) => blockers.Add(new(label.Key, reason));
}
