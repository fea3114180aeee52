using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Routes;

/// <summary>Checks a route's conditions, and the options that act on its requests.</summary>
public static partial class RouteValidation
{
    public const int MaxRules = 32;

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(7);

    private static void Middleware(ProblemCollector found, HttpRoute route)
    {
        Conditions(found, route.Conditions);
        Challenge(found, route);
        found.When(
            route.Timeout is { Ticks: not 0 } time && (time < TimeSpan.FromMilliseconds(1) || time > MaxTimeout), "timeout",
            "a timeout is between 1ms and 168h, or none");
        found.When(
            route is { RawPath: true } and ({ StripPrefixes.Count: > 0 } or { Rewrites.Count: > 0 }), "raw_path",
            "'raw_path' forwards the path unchanged, so the route cannot have 'strip_prefix' or 'rewrite'");
        foreach (var rule in Rules(found, "rewrite", route.Rewrites))
        {
            if (rule.Pattern is null)
                Path(found, "rewrite", rule.To);
            found.When(
                rule.Pattern is null && route.StripPrefixes.Count > 0, "rewrite",
                "'rewrite' replaces the route's path, so 'strip_prefix' has no use: remove it");
        }

        foreach (var rule in Rules(found, "redirect_regex", route.RedirectRules))
            found.When(rule is { Pattern: null } or { To: "" }, "redirect_regex", "a redirect needs 'pattern' and 'to'");
        ForwardAuth(found, route.ForwardAuth);
        Cors(found, route.Cors);
        found.When(
            route is { Satisfy: SatisfyRule.Any } and ({ Allow.Count: 0 } or { BasicAuth: null, ForwardAuth: null }), "satisfy",
            "'satisfy: any' admits by address or by login, so it needs 'allow', and 'basic_auth' or 'forward_auth'");
        found.When(
            route.ErrorPage is { } page && (page.Length == 0 || !PayloadValidation.IsName(page)), "error_page",
            "'error_page' takes the name of a config, not a file or its content");
    }

    private static void Conditions(ProblemCollector found, IReadOnlyList<RouteCondition> conditions)
    {
        found.When(conditions.Count > MaxHeaders, "match_headers", $"a route has at most {MaxHeaders} conditions");
        foreach (var condition in conditions.Take(MaxHeaders))
        {
            var where = condition.Subject == ConditionSubject.Method ? "methods" : "match_headers";
            Pattern(found, where, condition.Pattern);
            if (condition.Subject == ConditionSubject.Method)
                Tokens(found, where, condition.Values, "a method such as GET");
            if (condition.Subject != ConditionSubject.Header)
                continue;
            found.When(!IsToken(condition.Name ?? ""), where, $"'{condition.Name}' is not the name of a header");
            found.When(
                condition.Values.Any(value => value is null or "" || !IsHeaderText(value)), where,
                $"header {condition.Name} needs the value to compare with, as one line of printable ASCII characters");
        }
    }

    private static void Challenge(ProblemCollector found, HttpRoute route)
    {
        if (route.Challenge == ChallengeChoice.Auto)
            return;
        found.When(
            route is { Certificate: not null } or { Schemes: RouteSchemes.Http }, "challenge",
            "no certificate is ordered for a route without TLS, or with a certificate of its own: remove 'challenge'");
        found.When(
            route.Challenge == ChallengeChoice.Http && HostNames.IsWildcard(route.Host), "challenge",
            "a wildcard can only be proved by DNS: remove 'challenge'");
        found.When(
            route.Challenge == ChallengeChoice.Wildcard && route.Host.AsSpan().Count('.') < 2, "challenge",
            $"no wildcard covers {route.Host}: use 'dns'");
    }

    private static IEnumerable<RewriteRule> Rules(ProblemCollector found, string where, IReadOnlyList<RewriteRule> rules)
    {
        found.When(rules.Count > MaxRules, where, $"a route has at most {MaxRules} such rules");
        foreach (var rule in rules.Take(MaxRules))
        {
            Pattern(found, where, rule.Pattern);
            found.When(
                rule.Pattern is not null && (!IsHeaderText(rule.To) || rule.To.Contains(' ', StringComparison.Ordinal)), where,
                $"'{rule.To}' is not a replacement: use printable ASCII characters, and %20 for a space");
        }

        return rules.Take(MaxRules);
    }

    private static void ForwardAuth(ProblemCollector found, ForwardAuthConfig? auth)
    {
        if (auth is null)
            return;
        found.When(
            auth.Service.Length is 0 or > 255 || !auth.Service.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'),
            "forward_auth", "forward authentication needs the name of a service, as in {service: auth, port: 9091, path: /api/verify}");
        Port(found, "forward_auth.port", auth.Port);
        found.When(auth.Protocol == BackendProtocol.Tcp, "forward_auth.protocol", "forward authentication needs http, h2c or https");
        found.When(
            auth.Path is { } path && (path is not ['/', ..] || !IsHeaderText(path) || path.AsSpan().ContainsAny(' ', '#')),
            "forward_auth.path", $"'{auth.Path}' is not a path in ASCII, such as /api/verify");
        found.When(
            auth.Login is { } login && (!IsHeaderText(login) || login.AsSpan().ContainsAny(' ', '#')
                || !(login is ['/', not ('/' or '\\'), ..] || login.Split("://") is ["http" or "https", [_, ..], ..])),
            "forward_auth.login", $"'{auth.Login}' is not a URL or a path in ASCII, such as https://auth.shop.example/oauth2/start");
        Tokens(found, "forward_auth.cookies", auth.Cookies, "the name of a cookie");
        Tokens(found, "forward_auth.headers", auth.Headers, "the name of a header");
        foreach (var name in auth.Headers.Take(MaxListItems).OfType<string>())
        {
            found.When(
                IsConnectionHeader(name) || name.ToLowerInvariant() is "host" or "*", "forward_auth.headers",
                $"the proxy sets header {name} itself: name the headers that identify the user, such as Remote-User or X-Auth-*");
        }
    }

    private static void Cors(ProblemCollector found, CorsConfig? cors)
    {
        if (cors is null)
            return;
        found.When(cors is { Origins.Count: 0, OriginPatterns.Count: 0 }, "cors", "CORS needs origins, such as https://app.shop.example");
        foreach (var origin in Limited(found, "cors", cors.Origins))
        {
            found.When(
                origin is not ("*" or "null") && (!IsHeaderText(origin) || origin.Split("://") is not [not "", [_, ..] host]
                    || host.AsSpan().ContainsAny("/* ")),
                "cors", $"'{origin}' is not an origin: write a scheme and a host without a path or a wildcard, or * for all");
        }

        foreach (var pattern in Limited(found, "cors", cors.OriginPatterns))
            Pattern(found, "cors", pattern);
        found.When(
            cors.Credentials && cors.Origins.Contains("*"), "cors.credentials",
            "with credentials, every site could act for your users: name the origins in place of *");
        Tokens(found, "cors.methods", cors.Methods, "a method such as GET");
        Tokens(found, "cors.headers", cors.Headers, "the name of a header");
        Tokens(found, "cors.expose", cors.Expose, "the name of a header");
        found.When(cors.MaxAge is { Ticks: < 0 }, "cors.max_age", "the time cannot be negative");
    }

    private static void Pattern(ProblemCollector found, string where, string? pattern)
    {
        if (pattern is not null && RoutePatterns.FindMistake(pattern) is { } mistake)
            found.Add(where, mistake);
    }

    private static void Tokens(ProblemCollector found, string where, IReadOnlyList<string> items, string expected)
    {
        foreach (var item in Limited(found, where, items))
            found.When(!IsToken(item), where, $"'{item}' is not {expected}");
    }
}
