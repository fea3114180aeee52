namespace Orchestrator.Shared.Model.Routes;

/// <summary>The requests that a route takes. A service has one route for each.</summary>
public readonly record struct RouteClaim(string Host, string? Path, bool IsExact)
{
    public static RouteClaim From(HttpRoute route) => new(route.Host, route.Path, route.Match == PathMatch.Exact);

    public override string ToString() => Host + Path;
}
