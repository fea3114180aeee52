using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>
/// A host name and a path whose HTTP requests the proxy forwards to a service's tasks. With <see cref="BackendProtocol.Tcp"/>, a server
/// name and a port whose TLS connections it forwards.
/// </summary>
public sealed record HttpRoute
{
    /// <summary>The <see cref="PathOrPort"/> of a TCP route without <see cref="Published"/>.</summary>
    public const string OnHttpsPort = ":https";

    /// <summary>In lower-case ASCII, without a port or a final dot. <c>*.shop.example</c> matches exactly one more label.</summary>
    /// <remarks>Without TLS it may also be an IPv4 address, or <c>*</c> for the requests that match no other route.</remarks>
    public string Host { get => field ?? ""; init; } = "";

    /// <summary>Begins with a slash; null: every path. Of the routes of a host that match, the one with the longest path wins.</summary>
    public string? Path { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public PathMatch Match { get; init; }

    /// <summary>A request has to meet all. Of the routes with one path, those with conditions are tried first, in their order.</summary>
    public IReadOnlyList<RouteCondition> Conditions { get; init => field = value ?? []; } = [];

    /// <summary>The tasks' port; null: the one that the program opens.</summary>
    public int? Port { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public BackendProtocol Protocol { get; init; }

    /// <summary>The port on which the proxies listen for a TCP route; null: their HTTPS port.</summary>
    public int? Published { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public RouteSchemes Schemes { get; init; }

    /// <summary>The name of a secret with a PEM chain, and with its key unless <see cref="Key"/> is set; null: orch gets one.</summary>
    public string? Certificate { get; init; }

    /// <summary>The name of a secret with the PEM key of <see cref="Certificate"/>.</summary>
    public string? Key { get; init; }

    /// <summary>A host name, which keeps the request's path and query; a path; or a URL. Such a route forwards nothing.</summary>
    public string? Redirect { get; init; }

    /// <summary>The first of these that the path begins with is removed from it, and sent as <c>X-Forwarded-Prefix</c>.</summary>
    public IReadOnlyList<string> StripPrefixes { get; init => field = value ?? []; } = [];

    /// <summary>An empty value removes the header.</summary>
    public IReadOnlyDictionary<string, string> RequestHeaders { get; init => field = value ?? NoHeaders; } = NoHeaders;

    /// <summary>An empty value removes the header.</summary>
    public IReadOnlyDictionary<string, string> ResponseHeaders { get; init => field = value ?? NoHeaders; } = NoHeaders;

    public BasicAuthConfig? BasicAuth { get; init; }

    /// <summary>The addresses and CIDR ranges of the clients that are served; empty: all.</summary>
    public IReadOnlyList<string> Allow { get; init => field = value ?? []; } = [];

    /// <summary>The largest request body in bytes; null: no limit.</summary>
    public long? MaxBody { get; init; }

    public RateLimitConfig? RateLimit { get; init; }

    /// <summary>The name of the cookie that keeps a client on one task; null: no sticky sessions.</summary>
    public string? StickyCookie { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public ChallengeChoice Challenge { get; init; }

    /// <summary>The time that a request may pass without a byte in either direction; zero: no limit; null: the proxy's default.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? Timeout { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Compress { get; init; }

    /// <summary>From Traefik's labels: the media types to compress, or after a <c>!</c> those to leave as they are.</summary>
    public IReadOnlyList<string>? CompressTypes { get; init; }

    /// <summary>The task gets the path as the client has sent it, and not its normal form.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool RawPath { get; init; }

    /// <summary>They change the path one after the other, after <see cref="StripPrefixes"/>.</summary>
    public IReadOnlyList<RewriteRule> Rewrites { get; init => field = value ?? []; } = [];

    /// <summary>The first that matches the request's URL redirects it. Other requests are forwarded.</summary>
    public IReadOnlyList<RewriteRule> RedirectRules { get; init => field = value ?? []; } = [];

    public ForwardAuthConfig? ForwardAuth { get; init; }

    public CorsConfig? Cors { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public SatisfyRule Satisfy { get; init; }

    /// <summary>The name of a config with the page for the proxy's own errors and for maintenance.</summary>
    public string? ErrorPage { get; init; }

    /// <summary>From Traefik's labels.</summary>
    public ErrorServiceConfig? ErrorService { get; init; }

    /// <summary>From Traefik's labels: <see cref="Redirect"/> has the status 302 or 307.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasTemporaryRedirect { get; init; }

    /// <summary>The same for the redirect from HTTP to HTTPS.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasTemporaryHttpsRedirect { get; init; }

    /// <summary>Whether an option of the route decides which clients it admits, or which path they reach.</summary>
    public bool NeedsExtendedProxy() => ForwardAuth is not null || Conditions.Count + Rewrites.Count + RedirectRules.Count > 0;

    public bool IsTcp() => Protocol == BackendProtocol.Tcp;

    /// <summary>The text after the host that tells a host's routes apart: the path, or <c>:8883</c> or <c>:https</c> for TCP.</summary>
    public string? PathOrPort() => !IsTcp() ? Path : Published is { } port ? FormattableString.Invariant($":{port}") : OnHttpsPort;

    private static readonly IReadOnlyDictionary<string, string> NoHeaders = FrozenDictionary<string, string>.Empty;
}

/// <summary>The comparison of a request's path with a route's.</summary>
[JsonNames]
public enum PathMatch
{
    /// <summary><c>/api</c> matches <c>/api</c> and <c>/api/users</c>, and not <c>/apis</c>.</summary>
    [JsonStringEnumMemberName("segments")] Segments,

    /// <summary><c>/api</c> also matches <c>/apis</c>, as Traefik's <c>PathPrefix</c> does.</summary>
    [JsonStringEnumMemberName("prefix")] Prefix,

    [JsonStringEnumMemberName("exact")] Exact,
}

/// <summary>The checks that a client has to pass if a route has both allowed addresses and a login.</summary>
[JsonNames]
public enum SatisfyRule
{
    [JsonStringEnumMemberName("all")] All,

    /// <summary>An allowed address needs no login, and all others may log in.</summary>
    [JsonStringEnumMemberName("any")] Any,
}

/// <summary>The protocol between the proxy and a task.</summary>
[JsonNames]
public enum BackendProtocol
{
    /// <summary>HTTP/1.1, and HTTP/2 without TLS for gRPC requests.</summary>
    [JsonStringEnumMemberName("http")] Http,

    [JsonStringEnumMemberName("h2c")] H2c,

    /// <summary>The task's certificate is not verified: its address comes from the cluster, not from a name.</summary>
    [JsonStringEnumMemberName("https")] Https,

    /// <summary>The bytes of the client's TLS connection, whatever they mean.</summary>
    [JsonStringEnumMemberName("tcp")] Tcp,
}

/// <summary>The schemes by which clients reach a route.</summary>
[JsonNames]
public enum RouteSchemes
{
    /// <summary>HTTP is redirected to HTTPS.</summary>
    [JsonStringEnumMemberName("https")] Https,

    [JsonStringEnumMemberName("http")] Http,

    [JsonStringEnumMemberName("both")] Both,
}

/// <summary>The users of a route, as lines of an htpasswd file.</summary>
public sealed record BasicAuthConfig
{
    /// <summary>The name of a secret with such lines.</summary>
    public string? Secret { get; init; }

    /// <summary>Lines from Traefik's labels.</summary>
    public IReadOnlyList<string> Users { get; init => field = value ?? []; } = [];

    public string? Realm { get; init; }
}

/// <summary>A token bucket for each client address, on each node.</summary>
public sealed record RateLimitConfig
{
    public int Requests { get; init; }

    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Period { get; init; }

    /// <summary>The size of the bucket; null: <see cref="Requests"/>.</summary>
    public int? Burst { get; init; }
}
