using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Finds the services that routes name for their forward authentication and their error pages.</summary>
internal static class AuthServerNames
{
    /// <summary>The names by which a route may mean the service: its own, those in DNS, and those for Traefik. In lower case.</summary>
    internal static IEnumerable<string> List(Service? service) => service is { PendingDelete: false, Spec: { Mode.IsJob: false } spec }
        ? ListInDns(spec).Concat(TraefikErrors.ListServices(spec).Select(known => known.Name))
        : [];

    internal static IEnumerable<string> ListUsedBy(IEnumerable<HttpRoute> routes) =>
        routes.SelectMany(route => new[] { route.ForwardAuth?.Service, route.ErrorService?.Service }).OfType<string>();

    /// <summary>The services by the names that mean exactly one. It passes over all services for each name.</summary>
    internal static IReadOnlyDictionary<string, Service>? Resolve(
        Service user, EffectiveRoutes found, BTreeMap<ServiceId, Service> services, TraefikSupport support)
    {
        Dictionary<string, Service>? servers = null;
        foreach (var name in ListUsedBy(found.Routes).Distinct(StringComparer.Ordinal))
        {
            var named = services.Values.Where(other => IsNamed(other, name.ToLowerInvariant())).ToList();
            var candidates = found.IsFromTraefik ? Choose(named, name) : named.FindAll(other => other.Spec.Name == name);
            if (candidates is [var only])
                (servers ??= new(StringComparer.Ordinal))[name] = only;
        }

        return servers;

        // A service of the user's own stack comes first. Any stack can choose an alias, so that counts only on the user's networks.
        List<Service> Choose(List<Service> named, string name) => named.FindAll(other => StackOf(other) == StackOf(user)) is [_, ..] own
            ? own
            : named.FindAll(other => support < TraefikSupport.Pages || other.Spec.Name == name
                || NetworksOf(other).Overlaps(NetworksOf(user)));
    }

    /// <summary>Whether the change leaves the meaning of all names as it is.</summary>
    internal static bool HaveSameNames(Service before, Service after) =>
        StackOf(before) == StackOf(after) && before.Spec.Name == after.Spec.Name && List(before).SequenceEqual(List(after))
        && NetworksOf(before).SetEquals(NetworksOf(after))
        && TraefikErrors.ListServices(before.Spec).SequenceEqual(TraefikErrors.ListServices(after.Spec));

    internal static string? StackOf(Service service) => service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    /// <summary>Reads Traefik's labels only for one of its names.</summary>
    private static bool IsNamed(Service service, string name) => service is { PendingDelete: false, Spec.Mode.IsJob: false }
        && (name.EndsWith(ErrorServiceConfig.NameSuffix, StringComparison.Ordinal) ? List(service) : ListInDns(service.Spec))
            .Contains(name, StringComparer.Ordinal);

    private static IEnumerable<string> ListInDns(ServiceSpec spec) =>
        spec.TaskTemplate.Networks.SelectMany(network => network.Aliases).Prepend(spec.Name).Select(name => name.ToLowerInvariant());

    private static HashSet<string> NetworksOf(Service service) => [.. service.Spec.TaskTemplate.Networks.Select(network => network.Target)];
}
