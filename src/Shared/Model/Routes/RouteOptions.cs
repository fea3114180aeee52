using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Shared.Model.Routes;

/// <summary>The options of a route as text. Stack files, labels and flags share their keys and values.</summary>
public static class RouteOptions
{
    public const string DefaultStickyCookie = "orch_task";
    public const string RequestHeaders = "request_headers";
    public const string ResponseHeaders = "response_headers";

    /// <summary>The keys that stand directly below a route.</summary>
    public static IReadOnlyList<string> Keys { get; } =
    [
        "host", "path", "match", "port", "protocol", "tls", "certificate", "key", "redirect", "strip_prefix", RequestHeaders,
        ResponseHeaders, "basic_auth", "allow", "max_body", "rate_limit", "sticky",
    ];

    /// <summary>The options that the short form <c>[http://|https://]HOST[/PATH]</c> stands for.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Expand(string text)
    {
        var isPlain = text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);
        var rest = isPlain ? text[7..] : text.StartsWith("https://", StringComparison.OrdinalIgnoreCase) ? text[8..] : text;
        var slash = rest.Contains("://", StringComparison.Ordinal) ? -1 : rest.IndexOf('/', StringComparison.Ordinal);
        List<KeyValuePair<string, string>> options = [new("host", slash < 0 ? rest : rest[..slash])];
        if (slash >= 0)
            options.Add(new("path", rest[slash..]));
        if (isPlain)
            options.Add(new("tls", "false"));
        return options;
    }

    /// <summary>Makes a route of its options, and checks it. An option with a problem is left out.</summary>
    /// <param name="options">A dot joins nested keys, as in <c>basic_auth.realm</c>. A repeated key of a list adds to the list.</param>
    /// <param name="problems">Receives the problems, each with the key of its option as its place.</param>
    public static HttpRoute Parse(IEnumerable<KeyValuePair<string, string>> options, ICollection<Problem> problems)
    {
        var (route, failed) = (new HttpRoute(), new HashSet<string>(StringComparer.Ordinal));

        // A path depends on its match, and a stripped prefix on the path.
        foreach (var (key, value) in options.OrderBy(option => option.Key switch { "match" => 0, "path" => 1, _ => 2 }))
        {
            try
            {
                route = With(route, key, value);
            }
            catch (FormatException e)
            {
                problems.Add(new(key, ControlCharacters.Escape(e.Message)));
                failed.Add(key.Split('.')[0]);
            }
        }

        foreach (var problem in RouteValidation.Check(route).Where(problem => !failed.Contains(problem.Where.Split('.')[0])))
            problems.Add(problem);
        return route;
    }

    /// <summary>The items of a list, which commas or spaces separate.</summary>
    public static string[] Split(string text) => text.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static HttpRoute With(HttpRoute route, string key, string value) => key.Split('.', 2) switch
    {
        ["host"] => route with { Host = HostNames.Normalize(value, out var problem) ?? throw new FormatException(problem) },
        ["path"] => route with { Path = NormalizePath(value, route.Match) },
        ["match"] => route with { Match = Choose<PathMatch>(key, value, "segments", "prefix", "exact") },
        ["port"] => route with { Port = Number(key, value) },
        ["protocol"] => route with { Protocol = Choose<BackendProtocol>(key, value, "http", "h2c", "https") },
        ["tls"] => route with { Schemes = Choose<RouteSchemes>(key, value, "true", "false", "optional") },
        ["certificate"] => route with { Certificate = value },
        ["key"] => route with { Key = value },
        ["redirect"] => route with { Redirect = HostNames.Normalize(value) ?? value },
        ["strip_prefix"] => route with { StripPrefixes = [.. route.StripPrefixes, .. Prefixes(route, value)] },
        [RequestHeaders, var name] => route with { RequestHeaders = WithHeader(route.RequestHeaders, name, value) },
        [ResponseHeaders, var name] => route with { ResponseHeaders = WithHeader(route.ResponseHeaders, name, value) },
        [RequestHeaders or ResponseHeaders] => throw new FormatException($"'{key}' needs the name of a header, as in {key}.X-Name"),
        ["basic_auth"] or ["basic_auth", "secret"] => route with { BasicAuth = (route.BasicAuth ?? new()) with { Secret = value } },
        ["basic_auth", "realm"] => route with { BasicAuth = (route.BasicAuth ?? new()) with { Realm = value } },
        ["allow"] => route with { Allow = [.. route.Allow, .. Addresses(value)] },
        ["max_body"] => route with { MaxBody = ByteSize.Parse(value, "a size", out var problem) ?? throw new FormatException(problem) },
        ["rate_limit"] or ["rate_limit", "rate"] => route with { RateLimit = Rate(value) with { Burst = route.RateLimit?.Burst } },
        ["rate_limit", "burst"] => route with { RateLimit = (route.RateLimit ?? new()) with { Burst = Number("burst", value) } },
        ["sticky"] => route with { StickyCookie = bool.TryParse(value, out var isOn) ? (isOn ? DefaultStickyCookie : null) : value },
        _ => throw new FormatException(
            Spelling.Nearest(key, [.. Keys, "basic_auth.secret", "basic_auth.realm", "rate_limit.rate", "rate_limit.burst"]) is { } near
                ? $"a route has no option '{key}': did you mean '{near}'?"
                : $"a route has no option '{key}': use {string.Join(", ", Keys)}"),
    };

    /// <summary>One spelling for the paths that match the same requests, so that two claims of them compare as equal.</summary>
    internal static string? NormalizePath(string path, PathMatch match) => (match, path) switch
    {
        (not PathMatch.Exact, "/") => null,
        (PathMatch.Segments, ['/', .., not '/', '/']) => path[..^1],
        _ => path,
    };

    /// <param name="words">In the order of the enumeration's members.</param>
    private static T Choose<T>(string key, string value, params string[] words)
        where T : struct, Enum =>
        Array.FindIndex(words, word => word.Equals(value, StringComparison.OrdinalIgnoreCase)) is var index and >= 0
            ? Enum.GetValues<T>()[index]
            : throw new FormatException($"'{key}' must be {string.Join(", ", words[..^1])} or {words[^1]}, not '{value}'");

    private static int Number(string key, string value) => int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var n)
        ? n
        : throw new FormatException($"'{key}' must be a whole number from 1, not '{value}'");

    private static string[] Prefixes(HttpRoute route, string value) => !bool.TryParse(value, out var isOn) ? Split(value)
        : !isOn ? []
        : [route.Path ?? throw new FormatException("'strip_prefix: true' removes the route's path, and the route has none")];

    // An empty variable must not open a route to everybody.
    private static string[] Addresses(string value) => Split(value) is { Length: > 0 } items
        ? items
        : throw new FormatException("'allow' is empty: name addresses or ranges such as 10.0.0.0/8, or remove it to serve all clients");

    // Sorted, so that another order of the same headers is the same spec.
    private static Dictionary<string, string> WithHeader(IReadOnlyDictionary<string, string> headers, string name, string value) =>
        headers.Count <= RouteValidation.MaxHeaders
            ? headers.Where(header => header.Key != name).Append(new(name, value)).OrderBy(header => header.Key, StringComparer.Ordinal)
                .ToDictionary(StringComparer.Ordinal)
            : throw new FormatException($"a route sets at most {RouteValidation.MaxHeaders} headers in each direction");

    private static RateLimitConfig Rate(string value) =>
        value.Split('/', StringSplitOptions.TrimEntries) is [var count, var time]
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var requests)
        && GoDuration.Parse(time is "s" or "m" or "h" ? "1" + time : time) is { } period
            ? new() { Requests = requests, Period = period }
            : throw new FormatException($"'{value}' is not a rate: write requests for a period, as in 100/s, 20/m or 5/10s");
}
