using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Manager.State.Tables;

/// <summary>Finds the services that routes name for their forward authentication.</summary>
internal static class AuthServerNames
{
    /// <summary>The names by which a route may mean the service: its own, and those in DNS. They are compared in lower case.</summary>
    internal static IEnumerable<string> List(Service? service) => service is { PendingDelete: false, Spec: { Mode.IsJob: false } spec }
        ? spec.TaskTemplate.Networks.SelectMany(network => network.Aliases).Prepend(spec.Name).Select(name => name.ToLowerInvariant())
        : [];

    /// <summary>The services by the names that mean exactly one. It passes over all services for each name.</summary>
    internal static IReadOnlyDictionary<string,
        Service>? Resolve(Service user, EffectiveRoutes found, BTreeMap<ServiceId, Service> services)
    {
        Dictionary<string, Service>? servers = null;
        foreach (var name in found.Routes.Select(route => route.ForwardAuth?.Service).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            var named = services.Values.Where(other => List(other).Contains(name.ToLowerInvariant(), StringComparer.Ordinal)).ToList();

            // As in DNS, a name means a service of the user's own stack first.
            var candidates = !found.IsFromTraefik ? named.FindAll(other => other.Spec.Name == name)
                : named.FindAll(other => StackOf(other) == StackOf(user)) is [_, ..] own ? own
                : named;
            if (candidates is [var only])
                (servers ??= new(StringComparer.Ordinal))[name] = only;
        }

        return servers;
    }

    internal static string? StackOf(Service service) => service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
}
