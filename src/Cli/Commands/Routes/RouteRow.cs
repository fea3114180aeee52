using System.Globalization;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>The columns of <c>orch route ls</c>.</summary>
internal static class RouteRow
{
    private const int MaxBackends = 2;

    internal static Listing<RouteOverview> Listing(bool noTrunc, DateTimeOffset now) => new(
        [
            new("URL", "URL", row => row.Url) { InTable = Address },
            new("Host", "HOST", row => row.Route.Host),
            new("Path", "PATH", row => row.Route.Path ?? ""),
            new("Service", "SERVICE", row => row.ServiceName),
            new("Backends", "BACKENDS", row => string.Join(',', row.Backends))
            {
                InTable = row => Backends(row, noTrunc),
                Severity = row => row is { Backends.Count: 0, Route.Redirect: null, IsScaledToZero: false } ? Severity.Bad : Severity.Plain,
            },
            new("Redirect", "REDIRECT", row => row.Route.Redirect ?? ""),
            new("Certificate", "CERTIFICATE", row => row.Certificate?.Source.ToWireName() ?? "")
            {
                InTable = row => Certificate(row, now),
                Severity = row => row.Certificate?.NotAfter is not { } end ? Severity.Busy : end > now ? Severity.Plain : Severity.Bad,
            },
            new("NotAfter", "NOT AFTER", row => Time(row.Certificate?.NotAfter)),
            new("NextOrder", "NEXT ORDER", row => Time(row.Certificate?.NextOrder)),
            new("Problem", "PROBLEM", row => string.Join("; ", Problems(row))) { InTable = Problem },
        ],
        ["URL", "Service", "Backends", "Certificate", "Problem"])
    {
        Terminal = new() { Optional = ["Backends", "Certificate"] },
    };

    /// <summary>A route for exactly one path may stand beside the route for the paths below it.</summary>
    internal static string Address(RouteOverview row) => row.Route.Match == PathMatch.Exact ? $"{row.Url} (exact)" : row.Url;

    /// <summary>The problems in one cell. Those of labels are long, so they are only counted.</summary>
    internal static string Problem(RouteOverview row) => string.Join("; ", row.LabelProblems.Count switch
    {
        0 => Problems(row),
        var count => Problems(row).Except(row.LabelProblems).Append($"{count} {(count == 1 ? "label" : "labels")} not understood"),
    });

    private static IEnumerable<string> Problems(RouteOverview row) =>
        row.Certificate?.Problem is { } problem ? row.Problems.Append(problem) : row.Problems;

    private static string Backends(RouteOverview row, bool noTrunc) =>
        row.Route.Redirect is { } target ? $"redirect to {target}"
        : row.IsScaledToZero ? "on demand"
        : row.Backends.Count == 0 ? "none"
        : noTrunc || row.Backends.Count <= MaxBackends ? string.Join(", ", row.Backends)
        : $"{string.Join(", ", row.Backends.Take(MaxBackends))} and {row.Backends.Count - MaxBackends} more";

    private static string Certificate(RouteOverview row, DateTimeOffset now) => row.Certificate switch
    {
        null => "",
        { NotAfter: { } end, Source: var source } => string.Create(
            CultureInfo.InvariantCulture, $"{source.ToWireName()}, {(end > now ? "until" : "EXPIRED")} {end.UtcDateTime:yyyy-MM-dd}"),
        _ => "none",
    };

    private static string Time(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "";
}
