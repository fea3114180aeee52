using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Tests.Unit.Shared.Routes;

/// <summary>Builds labelled services, and writes their routes as lines.</summary>
internal static class RoutedSpecs
{
    internal static ServiceSpec Labelled(params string[] labels) => new()
    {
        Name = "shop_web",
        Mode = new() { Replicated = new() { Replicas = 1 } },
        TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" } },
        Labels = labels.Select(label => label.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal),
    };

    internal static IEnumerable<string> Lines(EffectiveRoutes found) =>
        found.Routes.Select(Line).Concat(found.Withheld.Select(route => $"{RouteClaim.From(route)} withheld"));

    private static string Line(HttpRoute route) => RouteClaim.From(route)
        + string.Concat(RouteText.Options(route).Where(o => o.Key is not ("host" or "path")).Select(o => $" {o.Key}={o.Value}"));
}
