using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Model;

/// <summary>A service that decides about each request of a route. A status of 2xx admits it; the client gets any other response.</summary>
public sealed record ForwardAuthConfig
{
    /// <summary>
    /// The service's name; from Traefik's labels, any name that it has in DNS. In a proxy's table it is the service's id.
    /// </summary>
    public string Service { get => field ?? ""; init; } = "";

    /// <summary>Null: the one that the program opens.</summary>
    public int? Port { get; init; }

    /// <summary>It may have a query; null: <c>/</c>.</summary>
    public string? Path { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public BackendProtocol Protocol { get; init; }

    /// <summary>
    /// The headers of the service's response that the task gets in place of the client's. A final <c>*</c> makes a prefix.
    /// </summary>
    public IReadOnlyList<string> Headers { get; init => field = value ?? []; } = [];

    /// <summary>The cookies that the service may set for a client that it admits, as when it renews a session.</summary>
    public IReadOnlyList<string> Cookies { get; init => field = value ?? []; } = [];

    /// <summary>The URL to which a browser is sent in place of a 401. <c>{url}</c>, or else <c>rd</c>, gets the request's URL.</summary>
    public string? Login { get; init; }

    /// <summary>The service gets the request's <c>Host</c> in place of its own name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool PreserveHost { get; init; }

    /// <summary>In a proxy's table: the header <c>Host</c> of the requests to the service; null: that of the client.</summary>
    public string? Host { get; init; }
}

/// <summary>The pages of other origins that may read a route's responses.</summary>
public sealed record CorsConfig
{
    /// <summary>As browsers send them, such as <c>https://app.shop.example</c>; or <c>*</c>.</summary>
    public IReadOnlyList<string> Origins { get; init => field = value ?? []; } = [];

    /// <summary>Regular expressions for further origins, from Traefik's labels.</summary>
    public IReadOnlyList<string> OriginPatterns { get; init => field = value ?? []; } = [];

    /// <summary>Empty: any method.</summary>
    public IReadOnlyList<string> Methods { get; init => field = value ?? []; } = [];

    /// <summary>The headers that requests may have; empty: any.</summary>
    public IReadOnlyList<string> Headers { get; init => field = value ?? []; } = [];

    /// <summary>The headers of responses that scripts may read.</summary>
    public IReadOnlyList<string> Expose { get; init => field = value ?? []; } = [];

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Credentials { get; init; }

    /// <summary>The time for which a browser may cache a preflight's response.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan? MaxAge { get; init; }
}

/// <summary>A replacement in a request's path, or in its URL for a redirect.</summary>
public sealed record RewriteRule
{
    /// <summary>A regular expression (<see cref="RoutePatterns"/>); null: the route's own path.</summary>
    public string? Pattern { get; init; }

    /// <summary>With a pattern, <c>$1</c> and <c>${1}</c> stand for its first group.</summary>
    public string To { get => field ?? ""; init; } = "";

    /// <summary>For a redirect: 301 or 308 in place of 302 or 307.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPermanent { get; init; }
}

/// <summary>The way in which the cluster proves to an ACME authority that it controls a route's host name.</summary>
[JsonNames]
public enum ChallengeChoice
{
    /// <summary>HTTP-01, unless the cluster has the certificate of the name's wildcard.</summary>
    [JsonStringEnumMemberName("auto")] Auto,

    /// <summary>HTTP-01 in any case.</summary>
    [JsonStringEnumMemberName("http")] Http,

    /// <summary>DNS-01, unless the cluster has the certificate of the name's wildcard.</summary>
    [JsonStringEnumMemberName("dns")] Dns,

    /// <summary>The cluster orders the certificate of the name's wildcard, by DNS-01.</summary>
    [JsonStringEnumMemberName("wildcard")] Wildcard,
}
