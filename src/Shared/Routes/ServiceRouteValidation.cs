using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Routes;

/// <summary>Checks a service's routes, in its own setting and in its labels. Traefik's labels cause warnings, and no refusal.</summary>
internal static class ServiceRouteValidation
{
    private const string Setting = "Orch.Routes";
    private const string Labels = "Labels";

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var (own, hasLabels) = (spec.Orch?.Routes ?? [], RouteLabels.AreUsedBy(spec));
        if (own.Count == 0 && !hasLabels)
            return;
        found.When(spec.Mode.IsJob, own.Count > 0 ? Setting : Labels, "a job has no routes: its tasks run until they complete");
        found.When(
            own.Count > 0 && hasLabels, Labels,
            $"the service has routes of its own and the labels {RouteLabels.Prefix}*: use only one of the two");
        var labelled = hasLabels ? RouteLabels.Parse(spec.Labels) : EffectiveRoutes.None;
        foreach (var problem in labelled.Problems)
            found.Add(Labels, problem, labelled.ProblemLabels.GetValueOrDefault(problem));
        if (own.Count > RouteValidation.MaxRoutes)
            found.Add(Setting, $"{own.Count} routes are more than the {RouteValidation.MaxRoutes} that a service can have");
        else
            CheckOwn(found, own);
    }

    private static void CheckOwn(ProblemCollector found, IReadOnlyList<HttpRoute> routes)
    {
        var (claims, patterns, length) = (new HashSet<RouteClaim>(), new HashSet<string>(StringComparer.Ordinal), 0L);
        foreach (var (index, route) in routes.Select(route => route ?? new()).Index())
        {
            var problems = RouteValidation.Check(route);
            found.Add(problems.Select(problem => problem with { Where = $"{Setting}.{index}.{Member(problem.Where)}" }));
            if (problems.Count > 0)
                continue;
            var claim = RouteClaim.From(route);
            found.When(!claims.Add(claim), $"{Setting}.{index}", $"route {claim} is listed twice", route.Host + route.PathOrPort());
            found.When(
                route.Rewrites.Count > 1 || route.RedirectRules.Count > 1 || route.Cors is { OriginPatterns.Count: > 0 }
                    || !route.Conditions.All(condition => condition.HasKey),
                $"{Setting}.{index}", "only Traefik's labels make several rewrites or redirects, patterns of origins, and such conditions");
            found.When(
                route is not { ErrorService: null, HasTemporaryRedirect: false, HasTemporaryHttpsRedirect: false }
                    || route.ForwardAuth?.Host is not null,
                $"{Setting}.{index}", "only Traefik's labels make an error service and temporary redirects, and only the managers set a Host");
            found.When(route.CompressTypes is { Count: > 0 }, $"{Setting}.{index}", "only Traefik's labels choose the types to compress");
            length += RouteText.Length(route);
            patterns.UnionWith(RoutePatterns.List(route));
        }

        found.When(patterns.Count > RoutePatterns.MaxPatterns, Setting, RouteValidation.TooManyPatterns);
        found.When(length > RouteValidation.MaxTotalLength, Setting, RouteValidation.TooLong);
    }

    /// <summary>The member of <see cref="HttpRoute"/> that an option sets.</summary>
    private static string Member(string option) => RouteKeys.Table.Keys.First(key => key.Name == option.Split('.')[0]).Property;
}
