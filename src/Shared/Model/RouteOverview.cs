using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>A route of the cluster and its state, as <c>orch route ls</c> shows it.</summary>
public sealed record RouteOverview
{
    public required HttpRoute Route { get; init; }

    [JsonPropertyName("ServiceID")] public ServiceId ServiceId { get; init; }

    public string ServiceName { get => field ?? ""; init; } = "";

    /// <summary>The route's address for clients, with a port that is not the scheme's default.</summary>
    [JsonPropertyName("URL")] public string Url { get => field ?? ""; init; } = "";

    /// <summary>The serving tasks, as <c>address:port</c>.</summary>
    public IReadOnlyList<string> Backends { get; init => field = value ?? []; } = [];

    /// <summary>Autoscaling has stopped the service's tasks, and the next request starts one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsScaledToZero { get; init; }

    /// <summary>On every node with a proxy, another program holds the route's port, or the firewall denies it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsBlocked { get; init; }

    /// <summary>The ready nodes with a proxy whose firewall denies the port of <see cref="Url"/> to all clients.</summary>
    public IReadOnlyList<string> DeniedOn { get; init => field = value ?? []; } = [];

    /// <summary>Null for a route without HTTPS.</summary>
    public CertificateOverview? Certificate { get; init; }

    /// <summary>The reasons why the route is not served, or not as it was written.</summary>
    public IReadOnlyList<string> Problems { get; init => field = value ?? []; } = [];

    /// <summary>Those of <see cref="Problems"/> that are about labels of the service, and so the same for all of its routes.</summary>
    public IReadOnlyList<string> LabelProblems { get; init => field = value ?? []; } = [];
}

/// <summary>The public facts about a host name's certificate.</summary>
public sealed record CertificateOverview
{
    public CertificateSource Source { get; init; }

    /// <summary>Null: the name has no certificate.</summary>
    public DateTimeOffset? NotAfter { get; init; }

    /// <summary>The time of the next order, be it a renewal or a retry.</summary>
    public DateTimeOffset? NextOrder { get; init; }

    /// <summary>The reason why the name has no certificate, or why its renewal fails.</summary>
    public string? Problem { get; init; }

    /// <summary>The order only waits for its turn, which ends by itself.</summary>
    [JsonIgnore] public bool IsQueued { get; init; }
}

/// <summary>The origin of a host name's certificate.</summary>
[JsonNames]
public enum CertificateSource
{
    [JsonStringEnumMemberName("acme")] Acme,

    /// <summary>The cluster's CA for names that no public authority signs.</summary>
    [JsonStringEnumMemberName("private")] Private,

    [JsonStringEnumMemberName("secret")] Secret,
}
