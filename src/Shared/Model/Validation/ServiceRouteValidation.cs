using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Validation;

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
        foreach (var problem in hasLabels ? RouteLabels.Parse(spec.Labels).Problems : [])
            found.Add(Labels, problem);
        if (own.Count > RouteValidation.MaxRoutes)
            found.Add(Setting, $"{own.Count} routes are more than the {RouteValidation.MaxRoutes} that a service can have");
        else
            CheckOwn(found, own);
    }

    private static void CheckOwn(ProblemCollector found, IReadOnlyList<HttpRoute> routes)
    {
        var (claims, length) = (new HashSet<RouteClaim>(), 0L);
        foreach (var (index, route) in routes.Select(route => route ?? new()).Index())
        {
            var problems = RouteValidation.Check(route);
            found.Add(problems.Select(problem => problem with { Where = $"{Setting}.{index}.{Member(problem.Where)}" }));
            if (problems.Count > 0)
                continue;
            found.When(!claims.Add(RouteClaim.From(route)), $"{Setting}.{index}", $"route {RouteClaim.From(route)} is listed twice");
            length += RouteText.Length(route);
        }

        found.When(length > RouteValidation.MaxTotalLength, Setting, RouteValidation.TooLong);
    }

    /// <summary>The member of <see cref="HttpRoute"/> that an option sets.</summary>
    private static string Member(string option) => RouteKeys.Table.Keys.First(key => key.Name == option.Split('.')[0]).Property;
}
