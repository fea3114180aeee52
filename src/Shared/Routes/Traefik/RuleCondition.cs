using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>A set of requests: those for a host and a path, from certain clients, that pass some filters.</summary>
internal sealed record RuleCondition
{
    public string Host { get; init; } = HostNames.Any;

    public string? Path { get; init; }

    public PathMatch Match { get; init; } = PathMatch.Prefix;

    /// <summary>Empty: all clients.</summary>
    public IReadOnlyList<string> Clients { get; init; } = [];

    /// <summary>The conditions of the route.</summary>
    public IReadOnlyList<RouteCondition> Filters { get; init; } = [];

    /// <summary>If set, only some of these requests match, and this is the reason why a route cannot say which.</summary>
    public string? Unknown { get; init; }

    /// <summary>Equal for the conditions of one host that become one route.</summary>
    internal string Key => $"{Path} {Match}{RouteClaim.Describe(Filters)}";

    /// <summary>Null if no request meets both.</summary>
    internal RuleCondition? And(RuleCondition other)
    {
        var host = CoversHost(other.Host) ? other.Host : other.CoversHost(Host) ? Host : null;
        var path = CoversPath(other) ? other : other.CoversPath(this) ? this : null;
        return host is null || path is null ? null : path with
        {
            Host = host,
            Clients = Clients.Count > 0 ? Clients : other.Clients,
            Filters = [.. Filters, .. other.Filters.Where(filter => !Has(filter))],
            Unknown = Unknown ?? other.Unknown ?? (Clients.Count > 0 && other.Clients.Count > 0 ? "a route has one list of clients" : null),
        };
    }

    /// <summary>The alternatives of which all other requests meet one (De Morgan).</summary>
    internal List<RuleCondition> Negate()
    {
        if (Unknown is not null || Host != HostNames.Any || Clients.Count > 0)
            return [new() { Unknown = Unknown ?? "a route cannot exclude hosts or clients with '!'" }];
        var path = new RouteCondition
        {
            Subject = ConditionSubject.Path, Pattern = $"^{Regex.Escape(Path ?? "")}{(Match == PathMatch.Exact ? "$" : "")}",
        };
        return [.. (Path is null ? Filters : Filters.Append(path)).Select(one => new RuleCondition
        {
            Filters = [one with { IsNegated = !one.IsNegated }],
        })];
    }

    internal bool CoversHost(string host) => Host == HostNames.Any || Host == host
        || (HostNames.IsWildcard(Host) && host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot && host[dot..] == Host[1..]);

    internal bool CoversPath(RuleCondition other) => Path is null || (Match == PathMatch.Exact
        ? other.Match == PathMatch.Exact && other.Path == Path
        : other.Path?.StartsWith(Path, StringComparison.Ordinal) == true);

    /// <summary>Whether each request of the other condition has this one's path, and passes its filters.</summary>
    internal bool Covers(RuleCondition other) => CoversPath(other) && Filters.All(other.Has);

    private bool Has(RouteCondition filter) => Filters.Count > 0 && $"{filter}" is var text && Filters.Any(own => $"{own}" == text);
}
