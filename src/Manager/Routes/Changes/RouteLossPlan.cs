using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.Changes;

/// <summary>
/// Finds the routes whose requests are served with fewer protections after a change. A route that is removed counts too if another route
/// then takes its requests, such as that of the whole host.
/// </summary>
internal static class RouteLossPlan
{
    /// <summary>The argument of a removed host name whose service gets a new one, with the same protections.</summary>
    internal const string Renamed = "renamed";

    internal static IEnumerable<ClusterProblem> List(ClusterState before, ClusterState after) => (
        from change in after.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService)
        from route in change.Before?.Routes ?? []
        where ListProtections(route).Any()
        let next = FindSuccessor(after.RouteIndex, route)
        where next is { Redirect: null }
        let lost = ListLost(route, next)
        where lost.Count > 0
        select ProblemTypes.RouteUnprotected.On(
            new(ProblemSubject.Route, change.Key.Value, route.Host, change.Before!.Stack),
            ("part", route.Host + route.PathOrPort()), ("path", route.PathOrPort()), ("protections", string.Join(" and ", lost))))
        .DistinctBy(loss => loss.Key, StringComparer.Ordinal);

    /// <summary>The host names that have no route after the change, and that no wildcard takes over.</summary>
    internal static IEnumerable<ClusterProblem> ListHosts(ClusterState before, ClusterState after) => (
        from change in after.RouteIndex.ByService.ChangesSince(before.RouteIndex.ByService)
        from route in change.Before?.Routes ?? []
        where !new[] { route.Host, HostNames.WildcardFor(route.Host) }.OfType<string>().Any(after.RouteIndex.ByHost.ContainsKey)
        let added = (change.After?.Routes ?? []).Where(next => change.Before!.Routes.All(former => former.Host != next.Host))
        let isRenamed = added.Any(next => next.PathOrPort() == route.PathOrPort() && ListLost(route, next).Count == 0)
        orderby isRenamed // a name counts as renamed only if all its routes are
        select ProblemTypes.HostRemoved.On(
            new(ProblemSubject.Route, change.Key.Value, route.Host, change.Before!.Stack), ("part", route.Host), (Renamed, isRenamed)))
        .DistinctBy(loss => loss.Subject, StringComparer.Ordinal);

    private static List<string> ListLost(HttpRoute route, HttpRoute next) => (route.Satisfy, next.Satisfy) switch
    {
        (SatisfyRule.All, SatisfyRule.Any) => ["the same checks for every client"],
        (SatisfyRule.Any, SatisfyRule.All) when ListProtections(next).Any() => [],
        _ => [.. ListProtections(route).Except(ListProtections(next), StringComparer.Ordinal)],
    };

    private static IEnumerable<string> ListProtections(HttpRoute route)
    {
        if (route.BasicAuth is not null)
            yield return "its password";
        if (route.ForwardAuth is not null)
            yield return "its login";
        if (route.Allow.Count > 0 && !route.Allow.Any(range => range.EndsWith("/0", StringComparison.Ordinal)))
            yield return "its allow list";
    }

    /// <summary>The route that takes the route's requests in this index; null if none serves them.</summary>
    private static HttpRoute? FindSuccessor(RouteIndex index, HttpRoute route)
    {
        var claim = RouteClaim.From(route);
        foreach (var host in new[] { route.Host, HostNames.WildcardFor(route.Host), HostNames.Any }.OfType<string>())
        {
            var taker = index.OfHost(host).Where(other => other.IsTcp() == route.IsTcp())
                .Where(other => index.Config.FindTlsPort(other) == index.Config.FindTlsPort(route))
                .Where(other => Covers(other, route.Path ?? "/") && (other.Conditions.Count == 0 || RouteClaim.From(other) == claim))
                .OrderByDescending(other => other.Path?.TrimEnd('/').Length ?? 0).ThenByDescending(other => RouteClaim.From(other) == claim)
                .FirstOrDefault();
            if (taker is not null)
                return index.Claiming(taker).Any(service => service.Routes.Contains(taker)) ? taker : null;
        }

        return null;
    }

    private static bool Covers(HttpRoute route, string path) => route switch
    {
        { Path: null } => true,
        { Match: PathMatch.Exact } => route.Path == path,
        { Match: PathMatch.Prefix } => path.StartsWith(route.Path, StringComparison.Ordinal),
        _ => $"{path}/".StartsWith($"{route.Path.TrimEnd('/')}/", StringComparison.Ordinal),
    };
}
