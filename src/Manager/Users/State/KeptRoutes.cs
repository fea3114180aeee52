using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Users.State;

/// <summary>The routes of another version of a service, with which those of the checked version are compared.</summary>
/// <param name="Spec">Null if there is no other version.</param>
internal sealed record KeptRoutes(ServiceSpec? Spec, EffectiveRoutes Routes)
{
    internal IEnumerable<string> ListOtherSecrets(HttpRoute route) =>
        RouteText.Secrets(route).Where(use => !ListSame(route).SelectMany(RouteText.Secrets).Contains(use)).Select(use => use.Value);

    internal string? FindOtherPage(HttpRoute route) =>
        ListSame(route).Any(other => other.ErrorPage == route.ErrorPage) ? null : route.ErrorPage;

    internal bool HasOtherServers(HttpRoute route) => !ListSame(route).Any(other => RouteText.AreEqual(Servers(other), Servers(route)));

    internal bool HasLabelsOf(ServiceSpec other) => Spec is not null && ListLabels(Spec).ToHashSet().SetEquals(ListLabels(other));

    private static HttpRoute Servers(HttpRoute route) => new() { ForwardAuth = route.ForwardAuth, ErrorService = route.ErrorService };

    private static IEnumerable<KeyValuePair<string, string>> ListLabels(ServiceSpec spec) =>
        spec.Labels.Concat(spec.TaskTemplate.ContainerSpec?.Labels ?? spec.Labels)
            .Where(label => label.Key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase));

    private IEnumerable<HttpRoute> ListSame(HttpRoute route) =>
        Routes.Routes.Concat(Routes.Withheld).Where(other => RouteClaim.From(other) == RouteClaim.From(route));
}
