using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a service's canary, in its own setting and in its labels.</summary>
internal static class CanaryValidation
{
    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var (canary, where) = (CanaryOptions.Effective(spec), CanaryOptions.Table.Locate(spec));
        found.When(canary is not null && spec.Mode.IsJob, where, "a job has no canary: when it changes, the whole job runs again");
        found.Add(CanaryOptions.Table.Check(spec));
        found.When(
            canary is not (null or { Weight: null, MaxErrorShare: null }) && spec.Orch is not { Routes.Count: > 0 }
                && !RouteLabels.AreUsedBy(spec) && !TraefikLabels.AreUsedBy(spec),
            where, "a canary's weight and share of errors count the requests to the service's routes, and it has none");
    }
}
