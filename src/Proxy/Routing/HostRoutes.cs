using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Routing;

/// <summary>
/// The routes of one host, sorted by path. A lookup is a binary search for each length that a path has. It never changes.
/// </summary>
internal sealed class HostRoutes
{
    private static readonly ComparisonBy<ServedRoute> Order = new(Compare);

    private readonly ServedRoute[] routes;

    /// <summary>The lengths of the routes' keys, descending.</summary>
    private readonly int[] lengths;

    private HostRoutes(ServedRoute[] routes)
    {
        this.routes = routes;
        lengths = [.. routes.Select(route => route.Key.Length).Distinct()];
        Array.Sort(lengths);
        Array.Reverse(lengths);
    }

    /// <summary>The host's only route, if it has one that takes every request.</summary>
    internal ServedRoute? Only => routes is [{ Spec: { Path: null, Conditions.Count: 0 } } only] ? only : null;

    internal bool HasTls => Array.Exists(routes, route => route.Spec.Schemes != RouteSchemes.Http);

    /// <summary>Null: no route is left.</summary>
    internal static HostRoutes? Change(HostRoutes? before, IReadOnlySet<ServedRoute> removed, IEnumerable<ServedRoute> added)
    {
        var sorted = new List<ServedRoute>(before?.routes ?? []);
        sorted.RemoveAll(removed.Contains);
        foreach (var route in added)
        {
            var at = sorted.BinarySearch(route, Order);
            sorted.Insert(at < 0 ? ~at : at, route);
        }

        return sorted.Count == 0 ? null : new([.. sorted]);
    }

    /// <summary>The route with the longest path that matches. Of two with one path, that of the request's scheme.</summary>
    /// <param name="guards">
    /// Receives the guarded routes with longer paths that match only loosely, as <c>/admin</c> matches <c>/ADMIN</c> and <c>/admin%2Fx</c>.
    /// A task may take the request for one of theirs, so it has to pass their checks too.
    /// </param>
    internal ServedRoute? Find(RequestTarget target, RouteSchemes scheme, HttpRequest request, List<ServedRoute> guards)
    {
        foreach (var length in lengths)
        {
            if (length > target.LoosePath.Length)
                continue;
            var key = target.LoosePath.AsSpan(0, length);
            for (var at = LowerBound(key); at < routes.Length && key.Equals(routes[at].Key, StringComparison.OrdinalIgnoreCase); at++)
            {
                if (routes[at].Matches(target, request))
                    return ForScheme(at, scheme);
                if (routes[at].IsGuarded && routes[at].MatchesLoosely(target, request))
                    guards.Add(routes[at]);
            }
        }

        return null;
    }

    private ServedRoute ForScheme(int at, RouteSchemes scheme)
    {
        var first = routes[at];
        for (; at < routes.Length && routes[at].Path == first.Path && routes[at].Spec.Match == first.Spec.Match
            && routes[at].Conditions == first.Conditions; at++)
        {
            if (routes[at].Spec.Schemes == scheme || routes[at].Spec.Schemes == RouteSchemes.Both)
                return routes[at];
        }

        return first;
    }

    private int LowerBound(ReadOnlySpan<char> key)
    {
        var (low, high) = (0, routes.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (key.CompareTo(routes[middle].Key, StringComparison.OrdinalIgnoreCase) > 0)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }

    /// <summary>By key, and within a key by precedence. The order does not depend on the order of changes, so all nodes agree.</summary>
    private static int Compare(ServedRoute a, ServedRoute b) =>
        StringComparer.OrdinalIgnoreCase.Compare(a.Key, b.Key) is not 0 and var byKey ? byKey
        : Rank(b).CompareTo(Rank(a)) is not 0 and var byRank ? byRank
        : string.CompareOrdinal(a.Path, b.Path) is not 0 and var byPath ? byPath
        : b.IsWithheld.CompareTo(a.IsWithheld) is not 0 and var withheldFirst ? withheldFirst
        : a.Balancer.ServiceId.CompareTo(b.Balancer.ServiceId) is not 0 and var byService ? byService
        : a.Position.CompareTo(b.Position);

    private static int Rank(ServedRoute route) => (route.Conditions.Length > 0 ? 2 : 0) + route.Spec.Match switch
    {
        PathMatch.Exact => int.MaxValue - 2,
        PathMatch.Segments => (4 * route.Path.Length) + 1,
        _ => route.Path == "/" ? 0 : 4 * route.Path.Length,
    };
}
