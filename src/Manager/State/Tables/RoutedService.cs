using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The routes of one service, or that of the cluster's registry, as an entry of the <see cref="RouteIndex"/>.</summary>
/// <param name="Withheld">Routes that hold their host and path, and are not served.</param>
/// <param name="Problems">The labels that were not understood.</param>
internal sealed record RoutedService(
    ServiceId Id, string Name, IReadOnlyList<HttpRoute> Routes, IReadOnlyList<HttpRoute> Withheld, IReadOnlyList<string> Problems)
{
    /// <summary>Stands for the cluster's registry. The ids of services are longer.</summary>
    internal static ServiceId RegistryId { get; } = new("registry");

    internal IEnumerable<HttpRoute> All => Routes.Concat(Withheld);

    /// <summary>The ports that the tasks have to open; null if no route leads to the tasks.</summary>
    internal RoutePorts? Ports { get; } = RoutePorts.From(Routes);

    internal bool Forwards => Ports is not null;

    internal AutoscaleConfig? Autoscale { get; init; }

    /// <summary>The subject of messages.</summary>
    internal string Owner => Id == RegistryId ? "the cluster's registry" : $"service '{Name}'";

    /// <summary>Null for a service without routes.</summary>
    internal static RoutedService? From(Service? service, EffectiveRoutes found) =>
        service is not null && found.Routes.Count + found.Withheld.Count > 0
            ? new(service.Id, service.Spec.Name, found.Routes, found.Withheld, found.Problems)
            {
                Autoscale = AutoscaleOptions.Effective(service.Spec),
            }
            : null;

    /// <summary>Each proxy forwards the requests to the registry's port on its own node.</summary>
    internal static RoutedService? From(RegistrySpec? registry) => registry is { Route: { Length: > 0 } host }
        ? new(RegistryId, "(registry)", [new() { Host = host, Port = registry.Port, Protocol = BackendProtocol.Https }], [], [])
        : null;

    /// <summary>The names of the secrets that a route needs.</summary>
    internal static IEnumerable<string> SecretsOf(HttpRoute route) => RouteText.Secrets(route).Select(use => use.Value);

    internal bool HasSameContent(RoutedService other) =>
        Problems.SequenceEqual(other.Problems, StringComparer.Ordinal) && Json().AsSpan().SequenceEqual(other.Json());

    internal ServiceRoutes ToTable() => new()
    {
        ServiceId = Id, ServiceName = Name, Routes = Routes, Withheld = Withheld,
        CountsRequests = Autoscale is not null, ScalesToZero = Autoscale is { Min: 0 },
    };

    private byte[] Json() => ModelJson.Write(ToTable());
}
