using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Routes.State;

/// <summary>
/// The routes of one service, or that of the cluster's registry or dashboard, as an entry of the <see cref="RouteIndex"/>.
/// </summary>
/// <param name="Withheld">Routes that hold their host and path, and are not served.</param>
/// <param name="Problems">The labels that were not understood.</param>
internal sealed record RoutedService(
    ServiceId Id, string Name, IReadOnlyList<HttpRoute> Routes, IReadOnlyList<HttpRoute> Withheld, IReadOnlyList<string> Problems)
{
    /// <summary>Stands for the cluster's registry. The ids of services are longer.</summary>
    internal static ServiceId RegistryId { get; } = new("registry");

    private static RoutePorts AnyPort { get; } = new() { HasUnnamed = true };

    internal IEnumerable<HttpRoute> All => Routes.Concat(Withheld);

    /// <summary>The ports that the tasks have to open; null if no route leads to the tasks.</summary>
    /// <remarks>A port of another service's route is not waited for: a mistake there must not stop this service's updates.</remarks>
    internal RoutePorts? Ports { get => field ?? (Authenticates ? AnyPort : null); } = RoutePorts.From(Routes);

    internal bool Forwards => Ports is not null;

    /// <summary>The backends of the registry or of the dashboard, which are daemons and no tasks. Null for a service.</summary>
    internal IReadOnlyList<RouteBackend>? OwnBackends { get; init; }

    internal AutoscaleConfig? Autoscale { get; init; }

    internal string? Stack { get; init; }

    /// <inheritdoc cref="Service.IsPruned"/>
    internal bool IsPruned { get; init; }

    /// <inheritdoc cref="Service.IsStopped"/>
    internal bool IsStopped { get; init; }

    /// <summary>The forward authentication of some route asks this service. Its entry exists even if it has no routes.</summary>
    internal bool Authenticates { get; init; }

    /// <summary>The services that the forward authentication of its routes asks, by the names that the routes have for them.</summary>
    internal IReadOnlyDictionary<string, Service>? AuthServers { get; init; }

    /// <summary>For the names among these that are host names: the route that leads to the server.</summary>
    internal IReadOnlyDictionary<string, HttpRoute>? AuthRoutes { get; init; }

    internal IEnumerable<string> AuthNames => AuthServerNames.ListUsedBy(Routes).Select(name => name.ToLowerInvariant());

    /// <summary>The configs with the error pages of its routes.</summary>
    internal IEnumerable<string> PageNames => Routes.Select(route => route.ErrorPage).OfType<string>().Distinct(StringComparer.Ordinal);

    internal IEnumerable<ServiceId> AuthServerIds => AuthServers?.Values.Select(server => server.Id) ?? [];

    /// <summary>The subject of messages.</summary>
    internal string Owner => OwnBackends is null ? $"service '{Name}'" : $"the cluster's {Id}";

    /// <summary>Null for a service that the proxies need not know.</summary>
    internal static RoutedService? From(Service? service, EffectiveRoutes found, bool authenticates) =>
        service is not null && (authenticates || found.Routes.Count + found.Withheld.Count > 0)
            ? new(service.Id, service.Spec.Name, found.Routes, found.Withheld, found.Problems)
            {
                Autoscale = AutoscaleOptions.Effective(service.Spec),
                Stack = AuthServerNames.StackOf(service),
                Authenticates = authenticates, IsPruned = service.IsPruned, IsStopped = service.IsStopped,
            }
            : null;

    /// <summary>Each proxy forwards the requests to the registry's port on its own node.</summary>
    internal static RoutedService? From(RegistrySpec? registry) => registry is { Route: { Length: > 0 } host }
        ? new(RegistryId, "(registry)", [new() { Host = host, Port = registry.Port, Protocol = BackendProtocol.Https }], [], [])
        {
            OwnBackends = [new() { Address = RouteTargets.Loopback }],
        }
        : null;

    /// <summary>The names of the secrets that a route needs.</summary>
    internal static IEnumerable<string> SecretsOf(HttpRoute route) => RouteText.Secrets(route).Select(use => use.Value);

    internal ServiceId? FindAuthServer(ForwardAuthConfig config) => AuthServers?.GetValueOrDefault(config.Service)?.Id;

    /// <summary>The route's error service as the proxies get it; null if the name does not mean exactly one service.</summary>
    internal ErrorServiceConfig? FindErrorService(HttpRoute route) =>
        route.ErrorService is { } config && AuthServers?.GetValueOrDefault(config.Service) is { } server
            ? config with
            {
                Service = server.Id.Value,
                Port = TraefikErrors.ListServices(server.Spec).FirstOrDefault(one => one.Name == config.Service).Port,
            }
            : null;

    internal bool HasSameContent(RoutedService other) =>
        (Stack, IsPruned, IsStopped) == (other.Stack, other.IsPruned, other.IsStopped)
        && Problems.SequenceEqual(other.Problems, StringComparer.Ordinal)
        && (OwnBackends ?? []).SequenceEqual(other.OwnBackends ?? [])
        && Routes.Select(FindErrorService).Select(one => one?.Port)
            .SequenceEqual(other.Routes.Select(other.FindErrorService).Select(one => one?.Port))
        && (AuthRoutes?.Values ?? []).Select(DescribeTarget).SequenceEqual((other.AuthRoutes?.Values ?? []).Select(DescribeTarget))
        && AuthServerIds.SequenceEqual(other.AuthServerIds) && Json().AsSpan().SequenceEqual(other.Json());

    internal ServiceRoutes ToTable() => new()
    {
        ServiceId = Id, ServiceName = Name, Routes = Routes, Withheld = Withheld, Authenticates = Authenticates,
        CountsRequests = Autoscale is not null, ScalesToZero = Autoscale is { Min: 0 },
    };

    private static string DescribeTarget(HttpRoute route) => FormattableString.Invariant($"{route.Port} {(int)route.Protocol}");

    private byte[] Json() => ModelJson.Write(ToTable());
}
