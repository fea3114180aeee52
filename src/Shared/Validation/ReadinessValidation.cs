using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a service's readiness check, in its template and in its labels.</summary>
internal static class ReadinessValidation
{
    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var table = ReadinessLabels.Table;
        found.Add(table.Check(spec));
        if (table.Effective(spec) is not { } check)
            return;
        var where = table.Parse(spec.Labels) is null ? table.Path : nameof(spec.Labels);
        found.When(spec.Mode.IsJob, where, "a job has no readiness check: its tasks run until they complete");
        found.When(check.Test is [] or ["NONE", ..], where, "a readiness check needs a test, such as [CMD, pg_isready]");
        foreach (var problem in HealthValidation.Check(check, where))
        {
            found.Add(problem.Where, problem.Message.Replace("health check", "readiness check", StringComparison.Ordinal)
                .Replace("Healthcheck", "a readiness check", StringComparison.Ordinal), problem.Item);
        }
    }
}
