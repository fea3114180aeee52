using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>Writes a route as the options that <see cref="RouteOptions"/> reads.</summary>
public static class RouteText
{
    /// <summary>The options that differ from their defaults.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Options(HttpRoute route) => RouteKeys.Table.List(route);

    /// <summary>The names of the secrets that the route needs, each under the key that stands directly below the route.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Secrets(HttpRoute route) =>
        RouteKeys.Table.Keys.Where(key => key.NamesSecret).SelectMany(key => key.List!(route))
            .Select(use => KeyValuePair.Create(use.Key.Split('.')[0], use.Value));

    /// <summary>Whether the two have the same options. The record's own equality compares lists by reference.</summary>
    public static bool AreEqual(HttpRoute a, HttpRoute b) =>
        Options(a).SequenceEqual(Options(b)) && (a.BasicAuth?.Users ?? []).SequenceEqual(b.BasicAuth?.Users ?? [], StringComparer.Ordinal);

    /// <summary>The number of characters in the route's options.</summary>
    internal static long Length(HttpRoute route) => Options(route).Sum(option => (long)option.Key.Length + option.Value.Length)
        + (route.BasicAuth?.Users.Sum(user => (long)user.Length) ?? 0);

    public static HttpRoute RenameAuthService(HttpRoute route, Func<string, string> rename) =>
        route.ForwardAuth is { } auth ? route with { ForwardAuth = auth with { Service = rename(auth.Service) } } : route;
}
