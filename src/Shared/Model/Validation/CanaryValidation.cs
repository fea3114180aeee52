using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Routes.Traefik;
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
        found.When(canary.Weight is < 0 or > 100, where, "a canary's weight must be between 0% and 100%");
        found.When(canary.MaxErrorShare is not (null or (>= 0 and < 1)), where, "a canary's share of errors must be from 0% to below 100%");
        found.When(
            canary is not { Weight: null, MaxErrorShare: null } && spec.Orch is not { Routes.Count: > 0 } && !RouteLabels.AreUsedBy(spec)
                && !TraefikLabels.AreUsedBy(spec),
            where, "a canary's weight and share of errors count the requests to the service's routes, and it has none");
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
        CanaryLabels.Weight =>
            Percentage.ParseInteger(value) is null ? $"label '{key}' must be a whole percentage such as 10%, not '{value}'" : null,
        CanaryLabels.MaxErrors =>
            Percentage.ParseShare(value) is null ? $"label '{key}' must be a percentage such as 5% or 0.5%, not '{value}'" : null,
        _ when key == CanaryLabels.Prefix || key.StartsWith(CanaryLabels.Prefix + ".", StringComparison.Ordinal) =>
            $"label '{key}' is unknown: use {CanaryLabels.Replicas}, .for, .weight and .max_errors",
        _ => null,
    };
}
