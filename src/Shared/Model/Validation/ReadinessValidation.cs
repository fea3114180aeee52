using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks a service's readiness check, in its template and in its labels.</summary>
internal static class ReadinessValidation
{
    private const string Setting = "TaskTemplate.ContainerSpec.Orch.Readiness";
    private const string Labels = "Labels";

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var labels = spec.Labels.Where(
            l => l.Key == ReadinessLabels.Prefix || l.Key.StartsWith(ReadinessLabels.Prefix + ".", StringComparison.Ordinal)).ToList();
        foreach (var problem in labels.Select(l => CheckLabel(l.Key, l.Value)).OfType<string>())
            found.Add(Labels, problem);
        found.When(
            labels.Count > 0 && !spec.Labels.ContainsKey(ReadinessLabels.Test), Labels,
            $"a readiness check needs the label {ReadinessLabels.Test}");

        var (own, labelled) = (spec.TaskTemplate.ContainerSpec?.Orch?.Readiness, ReadinessLabels.Parse(spec.Labels));
        if ((own ?? labelled) is not { } check)
            return;
        var where = labelled is null ? Setting : Labels;
        found.When(spec.Mode.IsJob, where, "a job has no readiness check: its tasks run until they complete");
        found.When(check.Test is [] or ["NONE", ..], where, "a readiness check needs a test, such as [CMD, pg_isready]");
        foreach (var problem in HealthValidation.Check(check, where))
        {
            found.Add(problem.Where, problem.Message.Replace("health check", "readiness check", StringComparison.Ordinal)
                .Replace("Healthcheck", "a readiness check", StringComparison.Ordinal));
        }

        found.When(
            labelled is not null && !ReadinessLabels.AreEqual(labelled, check), Labels,
            $"the labels {ReadinessLabels.Prefix}.* differ from the service's own readiness check: use only one of the two");
    }

    private static string? CheckLabel(string key, string value) => key switch
    {
        ReadinessLabels.Test => ReadinessLabels.ParseTest(value) is null
            ? $"label '{key}' must be a command for the shell, or a list such as [\"CMD\",\"pg_isready\"], not '{value}'"
            : null,
        ReadinessLabels.Retries =>
            ReadinessLabels.ParseRetries(value) is null ? $"label '{key}' must be a whole number from 0, not '{value}'" : null,
        ReadinessLabels.Interval or ReadinessLabels.Timeout or ReadinessLabels.StartPeriod or ReadinessLabels.StartInterval =>
            GoDuration.Parse(value) is null ? $"label '{key}' must be a duration such as 500ms, 5s or 2m, not '{value}'" : null,
        _ => $"label '{key}' is unknown: use {ReadinessLabels.Test}, .interval, .timeout, .retries, .start_period and .start_interval",
    };
}
