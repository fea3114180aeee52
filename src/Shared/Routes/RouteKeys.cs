using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.HttpRoute>;

namespace Orchestrator.Shared.Routes;

/// <summary>The keys of an item of <c>x-orch.routes</c>. <see cref="RouteValidation"/> checks the values.</summary>
public static partial class RouteKeys
{
    internal const string DefaultStickyCookie = "orch_task";

    // Elsewhere an unset variable leaves its key out. Here that would open the route to everybody.
    private const string IfOpen = "give it a value, or remove it to serve all clients";
    private const string IfUnconditional = "give it a value, or remove it to match all requests";

    private static readonly SettingSyntax<string?> Text = SettingSyntax.Text();

    private static readonly SettingSyntax<string?> Host = Text with
    {
        Parse = text => HostNames.Normalize(text),
        Explain = (_, text) => HostNames.Normalize(text, out var problem) is null ? problem : null,
    };

    private static readonly SettingSyntax<long?> Size =
        new(SettingShape.Text, "a size such as 512k or 10m", text => ByteSize.Parse(text, "a size", out _), n => ByteSize.Format(n!.Value));

    private static readonly SettingSyntax<RateLimitConfig?> Rate =
        new(SettingShape.Text, "requests for a period, as in 100/s, 20/m or 5/10s", ParseRate, rate => FormatRate(rate!));

    public static SettingTable<HttpRoute> Table { get; } = new(
    [
        Key.Create("host", Host, r => r.Host, (r, v) => r with { Host = v! }),
        Key.Create("path", Text, r => r.Path, (r, v) => r with { Path = RouteOptions.NormalizePath(v!, r.Match) }),
        Key.Create("match", Choice("segments", "prefix", "exact"), r => (int)r.Match, (r, v) => r with { Match = (PathMatch)(v ?? 0) }),
        .. ConditionKeys(),
        Key.Create("port", SettingSyntax.Count(1), r => r.Port, (r, v) => r with { Port = v }),
        Key.Create("protocol", Choice("http", "h2c", "https", "tcp"), r => (int)r.Protocol,
            (r, v) => r with { Protocol = (BackendProtocol)(v ?? 0) }),
        Key.Create("published", SettingSyntax.Count(1), r => r.Published, (r, v) => r with { Published = v }),
        Key.Create("tls", Choice("true", "false", "optional") with { Shape = SettingShape.Word }, r => (int)r.Schemes,
            (r, v) => r with { Schemes = (RouteSchemes)(v ?? 0) }),
        Key.Create("certificate", Text, r => r.Certificate, (r, v) => r with { Certificate = v }) with { NamesSecret = true },
        Key.Create("key", Text, r => r.Key, (r, v) => r with { Key = v }) with { NamesSecret = true },
        Key.Create("redirect", Text, r => r.Redirect, (r, v) => r with { Redirect = HostNames.Normalize(v!) ?? v }),
        Items("strip_prefix", r => r.StripPrefixes, WithPrefixes, "'strip_prefix: true' removes the route's path, and the route has none")
            with { Property = nameof(HttpRoute.StripPrefixes) },
        Headers("request_headers", r => r.RequestHeaders, (r, v) => r with { RequestHeaders = v }),
        Headers("response_headers", r => r.ResponseHeaders, (r, v) => r with { ResponseHeaders = v }),
        Key.TextOrMapping("basic_auth") with { IfEmpty = IfOpen },
        Key.Create("basic_auth.secret", Text, r => r.BasicAuth?.Secret,
            (r, v) => r with { BasicAuth = (r.BasicAuth ?? new()) with { Secret = v } })
            with { IsRequired = true, NamesSecret = true },

        // They come from Traefik's labels, and are only counted.
        new("basic_auth.users", Text)
            { IsReadOnly = true, List = r => r.BasicAuth?.Users.Count is > 0 and var n ? [new("basic_auth.users", $"{n}")] : [] },
        Key.Create("basic_auth.realm", Text, r => r.BasicAuth?.Realm,
            (r, v) => r with { BasicAuth = (r.BasicAuth ?? new()) with { Realm = v } }),
        Items("allow", r => r.Allow, (r, v) => RouteOptions.Split(v) is [_, ..] items ? r with { Allow = [.. r.Allow, .. items] } : null,
            "'allow' is empty: name addresses or ranges such as 10.0.0.0/8, or remove it to serve all clients") with { IfEmpty = IfOpen },
        Key.Create("max_body", Size, r => r.MaxBody, (r, v) => r with { MaxBody = v }),
        Key.TextOrMapping("rate_limit"),
        Key.Create("rate_limit.rate", Rate, r => r.RateLimit, (r, v) => r with { RateLimit = v! with { Burst = r.RateLimit?.Burst } })
            with { IsRequired = true },
        Key.Create("rate_limit.burst", SettingSyntax.Count(1), r => r.RateLimit?.Burst,
            (r, v) => r with { RateLimit = (r.RateLimit ?? new()) with { Burst = v } }),
        Key.Create("sticky", SettingSyntax.Text("true, false or a word") with { Shape = SettingShape.Word },
            r => r.StickyCookie == DefaultStickyCookie ? "true" : r.StickyCookie,
            (r, v) => r with { StickyCookie = bool.TryParse(v, out var isOn) ? (isOn ? DefaultStickyCookie : null) : v })
            with { Property = nameof(HttpRoute.StickyCookie) },
        .. MiddlewareKeys(),
    ]);

    private static SettingSyntax<int?> Choice(params string[] words) => SettingSyntax.Choice(StringComparison.OrdinalIgnoreCase, words);

    /// <param name="refusal">The message for a text of which <paramref name="add"/> makes null.</param>
    private static Key Items(
        string name, Func<HttpRoute, IReadOnlyList<string>> get, Func<HttpRoute, string, HttpRoute?> add, string refusal) =>
        new(name, new(SettingShape.List, "a string or a list of strings") { Explain = (_, _) => refusal })
        {
            Set = (route, _, text) => add(route, text),
            List = route => get(route).OfType<string>().Select(item => KeyValuePair.Create(name, item)),
        };

    private static HttpRoute? WithPrefixes(HttpRoute route, string text) =>
        !bool.TryParse(text, out var isOn) ? route with { StripPrefixes = [.. route.StripPrefixes, .. RouteOptions.Split(text)] }
        : !isOn ? route
        : route.Path is { } path ? route with { StripPrefixes = [.. route.StripPrefixes, path] }
        : null;

    // Sorted, so that another order of the same headers is the same spec.
    private static Key Headers(
        string name, Func<HttpRoute, IReadOnlyDictionary<string, string>> get,
        Func<HttpRoute, Dictionary<string, string>, HttpRoute> set) =>
        new(name, new(SettingShape.Pairs, "a mapping or NAME=value items") { Explain = (_, _) => RouteValidation.TooManyHeaders })
        {
            IsOpen = true,
            Set = (route, key, text) => key[(name.Length + 1)..] is var header && get(route).Count <= RouteValidation.MaxHeaders
                ? set(route, get(route).Where(other => other.Key != header).Append(new(header, text))
                    .OrderBy(other => other.Key, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal))
                : null,
            List = route => get(route).Where(header => header.Value is not null).OrderBy(header => header.Key, StringComparer.Ordinal)
                .Select(header => KeyValuePair.Create($"{name}.{header.Key}", header.Value)),
        };

    private static RateLimitConfig? ParseRate(string text) =>
        text.Split('/', StringSplitOptions.TrimEntries) is [var count, var time] && SettingSyntax.ParseCount(count) is { } requests
        && GoDuration.Parse(time is "s" or "m" or "h" ? "1" + time : time) is { } period
            ? new() { Requests = requests, Period = period }
            : null;

    private static string FormatRate(RateLimitConfig rate) => rate.Period.Ticks switch
    {
        TimeSpan.TicksPerSecond => $"{rate.Requests}/s",
        TimeSpan.TicksPerMinute => $"{rate.Requests}/m",
        TimeSpan.TicksPerHour => $"{rate.Requests}/h",
        var ticks => FormattableString.Invariant($"{rate.Requests}/{(decimal)ticks / TimeSpan.TicksPerSecond}s"),
    };
}
