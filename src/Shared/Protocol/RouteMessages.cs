using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A difference in the <see cref="RouteBackends"/> of one service. The <see cref="AssignmentAssembler"/> applies it.</summary>
public sealed record BackendChanges
{
    [JsonPropertyName("ServiceID")] public required ServiceId ServiceId { get; init; }

    /// <summary>In <see cref="TableOrder"/>. A backend that changes is removed and added.</summary>
    public IReadOnlyList<RouteBackend> Removed { get; init => field = value ?? []; } = [];

    /// <summary>In <see cref="TableOrder"/>.</summary>
    public IReadOnlyList<RouteBackend> Added { get; init => field = value ?? []; } = [];

    /// <summary>The present value of <see cref="RouteBackends.CanaryWeight"/>.</summary>
    public int? CanaryWeight { get; init; }
}

/// <summary>The requests that a node's proxy has sent to a service's canary since the node's last heartbeat.</summary>
public sealed record CanarySample([property: JsonPropertyName("ServiceID")] ServiceId ServiceId, long Requests, long Errors);

/// <summary>The ports to which a service's routes lead.</summary>
public sealed record RoutePorts
{
    /// <summary>In ascending order.</summary>
    public IReadOnlyList<int> Named { get; init => field = value ?? []; } = [];

    /// <summary>A route names no port, so the task has to report the ports that its program opens.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool HasUnnamed { get; init; }

    /// <summary>
    /// The TCP segment that opens a proxy's connection has this DSCP, from the pool for local use (RFC 2474, section 6). The task's host
    /// gives such a connection from another node the source address that its own proxy has.
    /// </summary>
    public const byte ProxyDscp = 0b100011;

    /// <summary>Null if all of the routes redirect.</summary>
    public static RoutePorts? From(IEnumerable<HttpRoute> routes) =>
        routes.Where(route => route.Redirect is null).Select(route => route.Port).Distinct().ToList() is { Count: > 0 } ports
            ? new() { Named = [.. ports.OfType<int>().Order()], HasUnnamed = ports.Contains(null) }
            : null;

    public bool Equals(RoutePorts? other) => other is not null && HasUnnamed == other.HasUnnamed && Named.SequenceEqual(other.Named);

    public override int GetHashCode() => HashCode.Combine(HasUnnamed, Named.Count);
}
