using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks a service's canary, in its own setting and in its labels.</summary>
internal static class CanaryValidation
{
    private const string Setting = "Orch.Canary";
    private const string Labels = "Labels";

    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        foreach (var (key, value) in spec.Labels)
        {
            if (CheckLabel(key, value) is { } problem)
                found.Add(Labels, problem);
        }

        if (CanaryLabels.Effective(spec) is not { } canary)
            return;
        var where = spec.Orch?.Canary is null ? Labels : Setting;
        found.When(spec.Mode.IsJob, where, "a job has no canary: when it changes, the whole job runs again");
        found.When(canary.Replicas == 0, where, "a canary needs at least 1 replica");
        found.When(canary.For < TimeSpan.Zero || canary.For > MaxTime, where, "a canary's time must be between 0 and 365 days");
        found.When(
            CanaryLabels.Parse(spec.Labels) is { } labelled && labelled != canary, where,
            $"the labels {CanaryLabels.Prefix}.* differ from the service's own canary: remove them, or it with --canary-replicas 0");
    }

    private static string? CheckLabel(string key, string value) => key switch
    {
        CanaryLabels.Replicas =>
            CanaryLabels.ParseReplicas(value) is null ? $"label '{key}' must be a whole number from 1, not '{value}'" : null,
        CanaryLabels.For =>
            GoDuration.Parse(value) is null ? $"label '{key}' must be a duration such as 90s, 5m or 24h, not '{value}'" : null,
        _ when key == CanaryLabels.Prefix || key.StartsWith(CanaryLabels.Prefix + ".", StringComparison.Ordinal) =>
            $"label '{key}' is unknown: use {CanaryLabels.Replicas} and {CanaryLabels.For}",
        _ => null,
    };
}
