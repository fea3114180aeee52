using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>The requests that a route takes. A service has one route for each.</summary>
/// <param name="Path">See <see cref="HttpRoute.PathOrPort"/>.</param>
/// <param name="Conditions">Empty, or a space and the route's conditions in brackets.</param>
public readonly record struct RouteClaim(string Host, string? Path, bool IsExact, string Conditions)
{
    public static RouteClaim From(HttpRoute route) =>
        new(route.Host, route.PathOrPort(), route.Match == PathMatch.Exact, Describe(route.Conditions));

    public override string ToString() => Host + Path + Conditions;

    internal static string Describe(IReadOnlyList<RouteCondition> conditions) =>
        conditions.Count == 0 ? "" : $" [{string.Join(", ", conditions.Select(one => $"{one}").Order(StringComparer.Ordinal))}]";
}
