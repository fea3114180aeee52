using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Routes;

/// <summary>Writes a route as the options that <see cref="RouteOptions"/> reads.</summary>
public static class RouteText
{
    /// <summary>The options that differ from their defaults. The key of a list occurs once for each item.</summary>
    /// <remarks>Users from Traefik's labels have no option, and are only counted.</remarks>
    public static IReadOnlyList<KeyValuePair<string, string>> Options(HttpRoute route)
    {
        (string Key, string? Value)[] options =
        [
            ("host", route.Host),
            ("path", route.Path),
            ("match", route.Match == default ? null : route.Match.ToString().ToLowerInvariant()),
            ("port", route.Port?.ToString(CultureInfo.InvariantCulture)),
            ("protocol", route.Protocol == default ? null : route.Protocol.ToString().ToLowerInvariant()),
            ("tls", route.Schemes switch { RouteSchemes.Http => "false", RouteSchemes.Both => "optional", _ => null }),
            ("certificate", route.Certificate),
            ("key", route.Key),
            ("redirect", route.Redirect),
            .. route.StripPrefixes.Select(prefix => ("strip_prefix", (string?)prefix)),
            .. Headers(RouteOptions.RequestHeaders, route.RequestHeaders),
            .. Headers(RouteOptions.ResponseHeaders, route.ResponseHeaders),
            ("basic_auth.secret", route.BasicAuth?.Secret),
            ("basic_auth.users", route.BasicAuth?.Users is [_, ..] users ? users.Count.ToString(CultureInfo.InvariantCulture) : null),
            ("basic_auth.realm", route.BasicAuth?.Realm),
            .. route.Allow.Select(range => ("allow", (string?)range)),
            ("max_body", route.MaxBody is { } bytes ? ByteSize.Format(bytes) : null),
            ("rate_limit.rate", route.RateLimit is { } rate ? Rate(rate) : null),
            ("rate_limit.burst", route.RateLimit?.Burst?.ToString(CultureInfo.InvariantCulture)),
            ("sticky", route.StickyCookie == RouteOptions.DefaultStickyCookie ? "true" : route.StickyCookie),
        ];
        return [.. options.Where(option => option.Value is not null).Select(option => KeyValuePair.Create(option.Key, option.Value!))];
    }

    /// <summary>Whether the two have the same options. The record's own equality compares lists by reference.</summary>
    public static bool AreEqual(HttpRoute a, HttpRoute b) =>
        Options(a).SequenceEqual(Options(b)) && (a.BasicAuth?.Users ?? []).SequenceEqual(b.BasicAuth?.Users ?? [], StringComparer.Ordinal);

    /// <summary>The number of characters in the route's options.</summary>
    internal static long Length(HttpRoute route) => Options(route).Sum(option => (long)option.Key.Length + option.Value.Length)
        + (route.BasicAuth?.Users.Sum(user => (long)user.Length) ?? 0);

    private static IEnumerable<(string, string?)> Headers(string key, IReadOnlyDictionary<string, string> headers) =>
        headers.OrderBy(header => header.Key, StringComparer.Ordinal).Select(header => ($"{key}.{header.Key}", (string?)header.Value));

    private static string Rate(RateLimitConfig rate) => rate.Period.Ticks switch
    {
        TimeSpan.TicksPerSecond => FormattableString.Invariant($"{rate.Requests}/s"),
        TimeSpan.TicksPerMinute => FormattableString.Invariant($"{rate.Requests}/m"),
        TimeSpan.TicksPerHour => FormattableString.Invariant($"{rate.Requests}/h"),
        var ticks => FormattableString.Invariant($"{rate.Requests}/{(decimal)ticks / TimeSpan.TicksPerSecond}s"),
    };
}
