using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.HttpRoute>;

namespace Orchestrator.Shared.Routes;

/// <summary>The keys that release 0.11.0 lacks.</summary>
public static partial class RouteKeys
{
    /// <summary>Those directly below a route.</summary>
    internal static IReadOnlyList<string> Extended { get; } =
    [
        "methods", "match_headers", "challenge", "timeout", "compress", "raw_path", "rewrite", "redirect_regex", "forward_auth", "cors",
        "satisfy", "error_page", "published",
    ];

    private static SettingSyntax<bool?> Flag => new(
        SettingShape.Word, "true or false", text => bool.TryParse(text, out var isOn) ? isOn : null, isOn => isOn == true ? "true" : null);

    private static SettingSyntax<TimeSpan?> Timeout => new(
        SettingShape.Duration, "a duration such as 10m, or none",
        text => text == "none" ? TimeSpan.Zero : GoDuration.Parse(text) is { Ticks: > 0 } time ? time : null,
        time => time is { Ticks: 0 } ? "none" : GoDuration.Format(time!.Value));

    private static Key[] ConditionKeys() =>
    [
        Names("methods", r => [.. r.Conditions.Where(IsMethods).SelectMany(condition => condition.Values)], WithMethods)
            with { Property = nameof(HttpRoute.Conditions), IfEmpty = IfUnconditional },
        new("match_headers",
            new(SettingShape.Pairs, "a mapping or NAME=value items") { Explain = (_, _) => RouteValidation.TooManyHeaders })
        {
            IsOpen = true, Property = nameof(HttpRoute.Conditions), IfEmpty = IfUnconditional, Set = WithHeaderCondition,
            List = r => r.Conditions.Where(condition => condition is { HasKey: true, Subject: ConditionSubject.Header })
                .Select(condition => KeyValuePair.Create($"match_headers.{condition.Name}", condition.Values[0])),
        },

        // They come from Traefik's labels, and are only shown.
        new("conditions", Text)
        {
            IsReadOnly = true,
            List = r => r.Conditions.Where(condition => !condition.HasKey).Select(other => KeyValuePair.Create("conditions", $"{other}")),
        },
    ];

    private static Key[] MiddlewareKeys() =>
    [
        Key.Create("challenge", Choice("auto", "http", "dns", "wildcard"), r => (int)r.Challenge,
            (r, v) => r with { Challenge = (ChallengeChoice)(v ?? 0) }),
        Key.Create("timeout", Timeout, r => r.Timeout, (r, v) => r with { Timeout = v }),
        Key.Create("compress", Flag, r => r.Compress, (r, v) => r with { Compress = v == true }),
        Key.Create("raw_path", Flag, r => r.RawPath, (r, v) => r with { RawPath = v == true }),
        Key.TextOrMapping("rewrite") with { Property = nameof(HttpRoute.Rewrites) },
        Rule("rewrite.pattern", r => r.Rewrites, rule => rule.Pattern,
            (r, v) => r with { Rewrites = [Only(r.Rewrites) with { Pattern = v }] }),
        Rule("rewrite.to", r => r.Rewrites, rule => rule.To, (r, v) => r with { Rewrites = [Only(r.Rewrites) with { To = v }] })
            with { IsRequired = true },
        Key.Mapping("redirect_regex") with { Property = nameof(HttpRoute.RedirectRules) },
        Rule("redirect_regex.pattern", r => r.RedirectRules, rule => rule.Pattern,
            (r, v) => r with { RedirectRules = [Only(r.RedirectRules) with { Pattern = v }] })
            with { IsRequired = true },
        Rule("redirect_regex.to", r => r.RedirectRules, rule => rule.To,
            (r, v) => r with { RedirectRules = [Only(r.RedirectRules) with { To = v }] }) with { IsRequired = true },
        Key.Create("redirect_regex.permanent", Flag, r => r.RedirectRules.Any(rule => rule.IsPermanent),
            (r, v) => r with { RedirectRules = [Only(r.RedirectRules) with { IsPermanent = v == true }] }),
        .. ForwardAuthKeys(),
        .. CorsKeys(),
        Key.Create("satisfy", Choice("all", "any"), r => (int)r.Satisfy, (r, v) => r with { Satisfy = (SatisfyRule)(v ?? 0) }),
        Key.Create("error_page", Text, r => r.ErrorPage, (r, v) => r with { ErrorPage = v }) with { NamesConfig = true },

        // It comes from Traefik's labels, and is only shown.
        new("error_service", Text) { IsReadOnly = true, List = r => r.ErrorService is { } pages ? [new("error_service", $"{pages}")] : [] },
    ];

    private static Key[] ForwardAuthKeys() =>
    [
        Key.TextOrMapping("forward_auth") with { IfEmpty = IfOpen },
        Key.Create("forward_auth.service", Text, r => r.ForwardAuth?.Service, (r, v) => With(r, Auth(r) with { Service = v! }))
            with { IsRequired = true, IfEmpty = IfOpen },
        Key.Create("forward_auth.port", SettingSyntax.Count(1), r => r.ForwardAuth?.Port, (r, v) => With(r, Auth(r) with { Port = v })),
        Key.Create("forward_auth.path", Text, r => r.ForwardAuth?.Path, (r, v) => With(r, Auth(r) with { Path = v })),
        Key.Create("forward_auth.protocol", Choice("http", "h2c", "https"), r => (int?)r.ForwardAuth?.Protocol,
            (r, v) => With(r, Auth(r) with { Protocol = (BackendProtocol)(v ?? 0) })),
        Names("forward_auth.headers", r => Auth(r).Headers, (r, v) => With(r, Auth(r) with { Headers = v })),
        Names("forward_auth.cookies", r => Auth(r).Cookies, (r, v) => With(r, Auth(r) with { Cookies = v })),
        Key.Create("forward_auth.login", Text, r => r.ForwardAuth?.Login, (r, v) => With(r, Auth(r) with { Login = v })),
        Key.Create("forward_auth.preserve_host", Flag, r => r.ForwardAuth?.PreserveHost,
            (r, v) => With(r, Auth(r) with { PreserveHost = v == true })),
    ];

    private static Key[] CorsKeys() =>
    [
        Key.TextOrMapping("cors"),
        Names("cors.origins", r => Cors(r).Origins, (r, v) => With(r, Cors(r) with { Origins = v })) with { IsRequired = true },

        // They come from Traefik's labels, and are only shown.
        new("cors.origin_patterns", Text)
        {
            IsReadOnly = true,
            List = r => Cors(r).OriginPatterns.Select(pattern => KeyValuePair.Create("cors.origin_patterns", pattern)),
        },
        Names("cors.methods", r => Cors(r).Methods, (r, v) => With(r, Cors(r) with { Methods = v })),
        Names("cors.headers", r => Cors(r).Headers, (r, v) => With(r, Cors(r) with { Headers = v })),
        Names("cors.expose", r => Cors(r).Expose, (r, v) => With(r, Cors(r) with { Expose = v })),
        Key.Create("cors.credentials", Flag, r => r.Cors?.Credentials, (r, v) => With(r, Cors(r) with { Credentials = v == true })),
        Key.Create("cors.max_age", SettingSyntax.Duration("a duration such as 10m", _ => true), r => r.Cors?.MaxAge,
            (r, v) => With(r, Cors(r) with { MaxAge = v })),
    ];

    /// <summary>The row of a list of words.</summary>
    private static Key Names(string name, Func<HttpRoute, IReadOnlyList<string>> get, Func<HttpRoute, string[], HttpRoute> set) =>
        Items(name, get, (r, v) => RouteOptions.Split(v) is [_, ..] items ? set(r, [.. get(r), .. items]) : null,
            $"'{name}' is empty: give it a value, or remove it");

    /// <summary>The key sets the only rule of a route's own, and lists all rules from Traefik's labels.</summary>
    private static Key Rule(
        string name, Func<HttpRoute, IReadOnlyList<RewriteRule>> rules, Func<RewriteRule, string?> get,
        Func<HttpRoute, string, HttpRoute> set) => new(name, Text)
        {
            Set = (route, _, text) => set(route, text),
            List = route => rules(route).Select(get).OfType<string>().Select(text => KeyValuePair.Create(name, text)),
        };

    private static RewriteRule Only(IReadOnlyList<RewriteRule> rules) => rules is [var only] ? only : new();

    private static ForwardAuthConfig Auth(HttpRoute route) => route.ForwardAuth ?? new();

    private static CorsConfig Cors(HttpRoute route) => route.Cors ?? new();

    private static HttpRoute With(HttpRoute route, ForwardAuthConfig auth) => route with { ForwardAuth = auth };

    private static HttpRoute With(HttpRoute route, CorsConfig cors) => route with { Cors = cors };

    private static bool IsMethods(RouteCondition condition) => condition is { HasKey: true, Subject: ConditionSubject.Method };

    private static HttpRoute WithMethods(HttpRoute route, string[] methods) => WithCondition(
        route, IsMethods, new() { Subject = ConditionSubject.Method, Values = [.. methods.Select(m => m.ToUpperInvariant()).Distinct()] });

    private static HttpRoute? WithHeaderCondition(HttpRoute route, string key, string value) =>
        key["match_headers.".Length..] is var name && route.Conditions.Count <= RouteValidation.MaxHeaders
            ? WithCondition(route, old => old.Name == name, new() { Subject = ConditionSubject.Header, Name = name, Values = [value] })
            : null;

    // Sorted, so that another order of the same keys is the same spec.
    private static HttpRoute WithCondition(HttpRoute route, Func<RouteCondition, bool> isReplaced, RouteCondition added) => route with
    {
        Conditions = [.. route.Conditions.Where(old => !isReplaced(old)).Append(added).OrderBy(one => one.Name, StringComparer.Ordinal)],
    };
}
