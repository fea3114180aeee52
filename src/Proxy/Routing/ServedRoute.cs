using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Responses;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Proxy.Routing;

/// <summary>A route in the form in which requests use it. It never changes.</summary>
internal sealed class ServedRoute
{
    private readonly RequestMatcher[] matchers = [];

    /// <param name="compile">Throws for a pattern that cannot be used, as <see cref="RoutePatterns.Compile"/> does.</param>
    internal ServedRoute(HttpRoute spec, BackendBalancer balancer, RouteCounters counters, bool isWithheld, Func<string, Regex> compile)
    {
        (Spec, Balancer, Counters, Conditions) = (spec, balancer, counters, RouteClaim.From(spec).Conditions);
        var path = RequestTarget.Normalize(spec.Path ?? "/");
        var loose = path is ['/', ..] ? RequestTarget.Loosen(path) : null;
        Path = loose is null ? "" : spec.Match == PathMatch.Segments ? path!.TrimEnd('/') : path!;
        Key = loose?.TrimEnd('/') ?? "";
        Allow = spec.Allow.Count == 0 ? null : AddressRanges.Parse(spec.Allow);
        Users = spec.BasicAuth is null ? null : new(spec.BasicAuth);
        Auth = spec.ForwardAuth is null ? null : new(spec.ForwardAuth);

        // The managers refuse such routes. If one arrives anyway, it must not be served with less protection than it asks for.
        var defect = loose is null ? "its path is invalid"
            : Allow?.Invalid is { } range ? $"'{range}' is not an address or a range"
            : spec.RateLimit is { } rate && !RateLimiter.IsValid(rate) ? "its rate limit is invalid"
            : null;
        try
        {
            matchers = [.. spec.Conditions.Select(condition => new RequestMatcher(condition, compile))];
            Rewriter = spec.StripPrefixes.Count + spec.Rewrites.Count + spec.RedirectRules.Count == 0 ? null : new(spec, compile);
            Cors = spec.Cors is null ? null : new(spec.Cors, compile);
        }
        catch (Exception invalid) when (invalid is ArgumentException or NotSupportedException)
        {
            defect = "one of its patterns is invalid, or too complex to be matched in linear time";
        }

        IsWithheld = isWithheld || defect is not null;
        Problem = isWithheld || defect is null ? null : $"it is not served, because {defect}";
    }

    internal HttpRoute Spec { get; }

    internal BackendBalancer Balancer { get; }

    internal RouteCounters Counters { get; }

    /// <summary>
    /// The prefix by which requests find the route: its path after <see cref="RequestTarget.Loosen"/>, without a final slash.
    /// </summary>
    internal string Key { get; }

    /// <summary>In normal form.</summary>
    internal string Path { get; }

    /// <inheritdoc cref="RouteClaim.Conditions"/>
    internal string Conditions { get; }

    /// <summary>Its place among the routes of its service.</summary>
    internal int Position { get; init; }

    internal bool IsInMaintenance { get; init; }

    internal string? MaintenanceKey { get; init; }

    internal string? ErrorPage { get; init; }

    /// <summary>The headers that forward authentication sets on any route of the service. The task cannot tell the routes apart.</summary>
    internal HeaderNameSet? Identity { get; init; }

    internal AddressRanges? Allow { get; }

    internal BasicUsers? Users { get; }

    internal ForwardAuth? Auth { get; }

    internal PathRewriter? Rewriter { get; }

    internal CorsPolicy? Cors { get; }

    internal bool IsWithheld { get; }

    internal string? Problem { get; }

    /// <summary>Equal for the versions of one route, so its buckets outlast a change.</summary>
    internal object RateKey => field ??= $"{Balancer.ServiceId} {Spec.Match} {RouteClaim.From(Spec)}";

    /// <summary>Whether the route refuses some requests.</summary>
    internal bool IsGuarded => IsWithheld || IsInMaintenance || Allow is not null || Users is not null || Auth is not null
        || Spec.RateLimit is not null || Spec.MaxBody is not null;

    /// <summary>Whether the client needs no login.</summary>
    internal bool AdmitsByAddress(IPAddress client) => Spec.Satisfy == SatisfyRule.Any && Allow?.Contains(client) == true;

    internal bool Matches(RequestTarget target, HttpRequest request) => Spec.Match switch
    {
        PathMatch.Segments =>
            target.Path.StartsWith(Path, StringComparison.Ordinal)
                && (target.Path.Length == Path.Length || target.Path[Path.Length] == '/'),
        PathMatch.Prefix => target.Path.StartsWith(Path, StringComparison.Ordinal),
        PathMatch.Exact => target.Path == Path,
        _ => throw new UnreachableException(),
    } && MeetsConditions(target, request, isLenient: false);

    /// <summary>For a request whose loose path begins with <see cref="Key"/>.</summary>
    internal bool MatchesLoosely(RequestTarget target, HttpRequest request) => Spec.Match switch
    {
        PathMatch.Exact => target.LoosePath.AsSpan(Key.Length) is "" or "/",
        PathMatch.Prefix when !Path.EndsWith('/') => true,
        _ => target.LoosePath.AsSpan(Key.Length) is "" or ['/', ..],
    } && MeetsConditions(target, request, isLenient: true);

    public override string ToString() => Spec.Host + Spec.PathOrPort();

    private bool MeetsConditions(RequestTarget target, HttpRequest request, bool isLenient)
    {
        foreach (var matcher in matchers)
        {
            if (!matcher.Matches(request, target, isLenient) && !(Cors is not null && matcher.MatchesPreflight(request)))
                return false;
        }

        return true;
    }
}
