using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The requests of one route that have ended. The counters only grow, from zero at the start of the proxy.</summary>
public sealed record RouteTraffic
{
    /// <summary>The upper limits of <see cref="Latency"/>'s buckets in seconds.</summary>
    public static IReadOnlyList<double> LatencyLimits { get; } = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    [JsonPropertyName("ServiceID")] public ServiceId ServiceId { get; init; }
    public string ServiceName { get => field ?? ""; init; } = "";

    /// <summary>As in the route, so it may be a wildcard.</summary>
    public string Host { get => field ?? ""; init; } = "";

    /// <summary>The route's <see cref="HttpRoute.PathOrPort"/>.</summary>
    public string? Path { get; init; }

    /// <summary>For a TCP route, the connections that have reached a task or were refused.</summary>
    public long Requests { get; init; }

    /// <summary>Responses with a status of 400 to 499.</summary>
    public long ClientErrors { get; init; }

    /// <summary>Responses with a status of 500 or more or that a task broke off, and requests whose client gave up waiting.</summary>
    public long Errors { get; init; }

    /// <summary>Those errors whose client gave up waiting.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public long ClientTimeouts { get; init; }

    /// <summary>The requests by the time until the response's headers, not cumulative. The last bucket is above all limits.</summary>
    public IReadOnlyList<long> Latency { get; init => field = value ?? []; } = [];

    /// <summary>The sum of those times.</summary>
    [JsonAs(typeof(NanosecondsContract))] public TimeSpan LatencySum { get; init; }

    /// <summary>Set, with <see cref="Problem"/>, in an entry that stands for a node whose requests are missing from the sums.</summary>
    [JsonPropertyName("NodeID")] public NodeId? NodeId { get; init; }

    public string? Problem { get; init; }
}

/// <summary>The attempts to forward a request to one canary task, since it became a backend of the proxy.</summary>
/// <param name="Errors">Attempts that failed or had a status of 500 or more.</param>
public sealed record CanaryTraffic(
    [property: JsonPropertyName("ServiceID")] ServiceId ServiceId, string Address, long Requests, long Errors);

/// <summary>The requests of a service that one proxy has served since its last sample. Only services with recent errors have one.</summary>
/// <param name="Reason">The reason why the proxy has ejected one of the tasks for some time.</param>
public sealed record RequestSample(
    [property: JsonPropertyName("ServiceID")] ServiceId ServiceId, long Requests, long Errors, string? Reason)
{
    /// <inheritdoc cref="RouteTraffic.ClientTimeouts"/>
    public long ClientTimeouts { get; init; }
}

/// <summary>The leader's finding that a service's requests fail.</summary>
/// <param name="Percent">The share that had failed when the finding last changed. Zero: other tasks take the requests of one.</param>
/// <param name="Reason">See <see cref="RequestSample"/>.</param>
public sealed record RequestFailure(DateTimeOffset Since, int Percent, string? Reason)
{
    [JsonIgnore] public bool AffectsMost => Percent >= 50;
}

/// <summary>One request in the access log. Its texts are printable ASCII, and it has neither the query nor credentials.</summary>
public sealed record AccessLogEntry
{
    /// <summary>The time at which the request ended.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>The node's name. The manager adds it.</summary>
    public string? Node { get; init; }

    public string Client { get => field ?? ""; init; } = "";
    public string Method { get => field ?? ""; init; } = "";
    public string Scheme { get => field ?? ""; init; } = "";
    public string Host { get => field ?? ""; init; } = "";
    public string Path { get => field ?? ""; init; } = "";
    public string Protocol { get => field ?? ""; init; } = "";

    /// <summary>499: the client left before the response.</summary>
    public int Status { get; init; }

    [JsonAs(typeof(NanosecondsContract))] public TimeSpan Duration { get; init; }

    /// <summary>The service's name; null: no route matched.</summary>
    public string? Service { get; init; }

    /// <summary>The last task that was tried, as <c>address:port</c>.</summary>
    public string? Backend { get; init; }

    /// <summary>The reason why the proxy refused the request or could not complete it.</summary>
    public string? Error { get; init; }

    /// <summary>Set, with <see cref="Problem"/>, in an entry that stands for a node whose log is missing.</summary>
    [JsonPropertyName("NodeID")] public NodeId? NodeId { get; init; }

    public string? Problem { get; init; }
}

/// <summary>A selection from the access log.</summary>
public sealed record AccessLogQuery
{
    /// <summary>The number of past entries; null: all that are kept.</summary>
    public int? Tail { get; init; }

    /// <summary>Only entries after this time.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Host names of requests or of routes, and names of services. An entry must have one of them; empty: all entries.</summary>
    public IReadOnlyList<string> Names { get; init => field = value ?? []; } = [];

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Follow { get; init; }
}
