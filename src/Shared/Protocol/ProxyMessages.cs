using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A change of a proxy's table. The leader sends it to a node, and the node's daemon passes it to the proxy.</summary>
public sealed record ProxyChanges
{
    /// <summary>True: the table is emptied first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Complete { get; init; }

    /// <summary>Null: unchanged.</summary>
    public ProxyConfig? Config { get; init; }

    /// <summary>Load balancers should send this node no traffic. Null: unchanged, and false in a complete change.</summary>
    public bool? IsOut { get; init; }

    /// <summary>Each replaces the routes of its service. An entry without routes removes them.</summary>
    public IReadOnlyList<ServiceRoutes> Routes { get; init => field = value ?? []; } = [];

    /// <summary>Each replaces the backends of its service. An entry without backends removes them.</summary>
    public IReadOnlyList<RouteBackends> Backends { get; init => field = value ?? []; } = [];

    /// <summary>Each replaces the certificate of its host name. An entry without a chain removes it.</summary>
    public IReadOnlyList<HostCertificate> Certificates { get; init => field = value ?? []; } = [];

    /// <summary>Each replaces the response to its token. An entry without a key authorization removes it.</summary>
    public IReadOnlyList<HttpChallenge> Challenges { get; init => field = value ?? []; } = [];
}

/// <summary>The routes of one service, with their secrets resolved: <see cref="BasicAuthConfig.Users"/> has all users.</summary>
public sealed record ServiceRoutes
{
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }
    public string ServiceName { get => field ?? ""; init; } = "";
    public IReadOnlyList<HttpRoute> Routes { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Routes whose protection is not understood or is missing. Their requests get 503, so that they do not reach a shorter path's route.
    /// </summary>
    public IReadOnlyList<HttpRoute> Withheld { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The routes in maintenance, and those with <see cref="HttpRoute.NeedsExtendedProxy"/>. A leader of 0.15.0 also puts their claims into
    /// <see cref="Withheld"/>, where the proxy ignores them.
    /// </summary>
    public IReadOnlyList<HttpRoute> Extended { get; init => field = value ?? []; } = [];

    /// <summary>The TCP routes. They have lists of their own, which a proxy of 0.15.0 ignores. Null: none.</summary>
    public IReadOnlyList<HttpRoute>? Tcp { get; init; }

    /// <summary>The TCP routes whose protection is not understood. They refuse their clients, whom a wildcard must not get.</summary>
    public IReadOnlyList<HttpRoute>? WithheldTcp { get; init; }

    /// <summary>The requests of all routes get 503 and a page.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsInMaintenance { get; init; }

    /// <summary>The requests with this key pass the maintenance.</summary>
    public string? MaintenanceKey { get; init; }

    /// <summary>The pages of the routes, by the names of their configs.</summary>
    public IReadOnlyDictionary<string, string>? ErrorPages { get; init; }

    /// <summary>Routes ask the service about logins or for error pages, so the entry counts even without routes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Authenticates { get; init; }

    /// <summary>The node reports the service's requests, for autoscaling.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool CountsRequests { get; init; }

    /// <summary>A request that finds no backend starts the service, and waits for that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool ScalesToZero { get; init; }

    /// <summary>Whether the entry removes its service from the table.</summary>
    public bool IsRemoval() => Routes.Count + Withheld.Count + Extended.Count == 0 && !HasTcpRoutes() && !Authenticates;

    public bool HasTcpRoutes() => Tcp is [_, ..] || WithheldTcp is [_, ..];
}

/// <summary>The serving tasks of one routed service.</summary>
public sealed record RouteBackends
{
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }
    public IReadOnlyList<RouteBackend> Backends { get; init => field = value ?? []; } = [];

    /// <summary>The canary's share of the requests, in percent; null: every backend gets the same share.</summary>
    public int? CanaryWeight { get; init; }
}

/// <summary>A task to which the proxy forwards requests.</summary>
public sealed record RouteBackend
{
    /// <summary>An address that the node's own processes reach.</summary>
    public required string Address { get; init; }

    /// <summary>The port for routes that name none; null: not known, so the task gets no requests of such routes.</summary>
    public int? Port { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsCanary { get; init; }
}

/// <summary>A proxy's certificate for a route's host name, which may be a wildcard; for <c>*</c>, its default.</summary>
public sealed record HostCertificate
{
    public required string Host { get; init; }

    /// <summary>PEM, the leaf first.</summary>
    public string? Chain { get; init; }

    /// <summary>PEM.</summary>
    public string? Key { get; init; }

    /// <summary>Without its key.</summary>
    public override string ToString() => Host;
}

/// <summary>The response to <c>GET /.well-known/acme-challenge/TOKEN</c> (RFC 8555, section 8.3).</summary>
public sealed record HttpChallenge(string Token, string? KeyAuthorization);
