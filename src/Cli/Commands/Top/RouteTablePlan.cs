using System.Globalization;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>Builds the table of routes for <c>orch top</c>.</summary>
internal static class RouteTablePlan
{
    internal static TopTable Build(IReadOnlyList<RouteLoad> routes) => new(
        ["ROUTES", "SERVICE", "BACKENDS", "REQUESTS", "PER SECOND", "ERRORS", "P50", "P99", "PROBLEM"], [.. routes.Select(Row)],
        "No route matches.");

    /// <summary>The upper limit of the bucket in which the share of the requests is reached; empty without requests.</summary>
    internal static string Quantile(IReadOnlyList<long> buckets, double share)
    {
        var (wanted, seen, limits) = (share * buckets.Sum(), 0L, RouteTraffic.LatencyLimits);
        for (var i = 0; wanted > 0 && i < buckets.Count; i++)
        {
            if ((seen += buckets[i]) >= wanted)
                return (i < limits.Count ? "<" : ">") + Humanized.Span(TimeSpan.FromSeconds(limits[Math.Min(i, limits.Count - 1)]));
        }

        return "";
    }

    private static TopRow Row(RouteLoad load)
    {
        var (route, traffic) = (load.Overview, load.Traffic);
        string[] remarks =
            [RouteRow.Problem(route),
                load.MissingNodes.Count == 0 ? "" : $"the numbers do not include {string.Join(", ", load.MissingNodes)}"];
        var problem = string.Join("; ", remarks.Where(note => note.Length > 0));
        var isDown = route is { Route.Redirect: null, Backends.Count: 0, IsScaledToZero: false };
        return new(
            $"route {route.ServiceId.Value} {route.Url} {route.Route.Match}",
            new(SubjectKind.Service, route.ServiceId.Value, route.ServiceName),
            [
                DisplayText.Clean(RouteRow.Address(route)),
                DisplayText.Clean(route.ServiceName),
                route.Route.Redirect is null ? Number(route.Backends.Count) : "",
                traffic is null ? "" : Number(traffic.Requests),
                load.PerSecond?.ToString("0.#", CultureInfo.InvariantCulture) ?? "",
                traffic is null ? "" : Number(traffic.Errors),
                Quantile(traffic?.Latency ?? [], 0.5),
                Quantile(traffic?.Latency ?? [], 0.99),
                DisplayText.Clean(problem),
            ])
        {
            Severity = isDown || route.Certificate is { NotAfter: null, Problem: not null } ? Severity.Bad
                : problem.Length > 0 ? Severity.Busy
                : Severity.Good,
            Tasks = route.Backends.Count,
        };
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
