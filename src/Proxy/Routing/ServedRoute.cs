using System.Diagnostics;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Proxy.Routing;

/// <summary>A route in the form in which requests use it. It never changes.</summary>
internal sealed class ServedRoute
{
    internal ServedRoute(HttpRoute spec, BackendBalancer balancer, RouteCounters counters, bool isWithheld)
    {
        (Spec, Balancer, Counters) = (spec, balancer, counters);
        var path = RequestTarget.Normalize(spec.Path ?? "/");
        var loose = path is ['/', ..] ? RequestTarget.Loosen(path) : null;
        Path = loose is null ? "" : spec.Match == PathMatch.Segments ? path!.TrimEnd('/') : path!;
        Key = loose?.TrimEnd('/') ?? "";
        StripPrefixes = [.. spec.StripPrefixes.Select(RequestTarget.Normalize).OfType<string>()];
        Allow = spec.Allow.Count == 0 ? null : AddressRanges.Parse(spec.Allow);
        Users = spec.BasicAuth is null ? null : new(spec.BasicAuth);

        // The managers refuse such routes. If one arrives anyway, it must not be served with less protection than it asks for.
        var defect = loose is null ? "its path is invalid"
            : Allow?.Invalid is { } range ? $"'{range}' is not an address or a range"
            : spec.RateLimit is { } rate && !RateLimiter.IsValid(rate) ? "its rate limit is invalid"
            : null;
        IsWithheld = isWithheld || defect is not null;
        Problem = isWithheld ? null : defect is null ? Users?.Problem : $"it is not served, because {defect}";
    }

    internal HttpRoute Spec { get; }

    internal BackendBalancer Balancer { get; }

    internal RouteCounters Counters { get; }

    /// <summary>
    /// The loose reading of the path, without a final slash. The loose path of every request that matches begins with it.
    /// </summary>
    internal string Key { get; }

    /// <summary>In normal form.</summary>
    internal string Path { get; }

    /// <summary>In normal form.</summary>
    internal string[] StripPrefixes { get; }

    internal AddressRanges? Allow { get; }

    internal BasicUsers? Users { get; }

    internal bool IsWithheld { get; }

    internal string? Problem { get; }

    /// <summary>Whether the route refuses some requests.</summary>
    internal bool IsGuarded =>
        IsWithheld || Allow is not null || Users is not null || Spec.RateLimit is not null || Spec.MaxBody is not null;

    internal bool Matches(string path) => Spec.Match switch
    {
        PathMatch.Segments => path.StartsWith(Path, StringComparison.Ordinal) && (path.Length == Path.Length || path[Path.Length] == '/'),
        PathMatch.Prefix => path.StartsWith(Path, StringComparison.Ordinal),
        PathMatch.Exact => path == Path,
        _ => throw new UnreachableException(),
    };

    /// <param name="rest">The request's loose path after <see cref="Key"/>.</param>
    internal bool MatchesLoosely(ReadOnlySpan<char> rest) => Spec.Match switch
    {
        PathMatch.Exact => rest is "" or "/",
        PathMatch.Prefix when !Path.EndsWith('/') => true,
        _ => rest is "" or ['/', ..],
    };

    public override string ToString() => Spec.Host + Spec.Path;
}
