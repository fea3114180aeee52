using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>Explains the count of an autoscaled service. Each function returns nothing for any other service.</summary>
internal static class AutoscaleText
{
    /// <summary>The addition to the replicas in <c>service ls</c>.</summary>
    internal static string Range(Service service) => Find(service) is { } config ? $" (auto {config.Min ?? 1}-{config.Max})" : "";

    /// <summary>The lines below <c>service ps</c>.</summary>
    internal static IEnumerable<string> Summary(Service service, DateTimeOffset now)
    {
        if (Find(service) is not { } config)
            yield break;
        var status = service.AutoscaleStatus!;
        yield return $"{service.Spec.Name} is autoscaled between {config.Min ?? 1} and {config.Max} replicas"
            + (status.Decisions is [.., var last] ? $"; {Describe(last, now)}" : "");
        if (status.Problem is { } problem)
            yield return $"{service.Spec.Name} cannot autoscale: {problem}";
    }

    /// <summary>The lines of <c>service inspect --pretty</c>.</summary>
    internal static IEnumerable<string> Details(Service service, DateTimeOffset now)
    {
        if (Find(service) is not { } config)
            yield break;
        yield return "Autoscale:";
        var filled = config with
        {
            Min = config.Min ?? 1,
            Cooldown = config.Cooldown ?? AutoscaleConfig.DefaultCooldown,
            Warmup = config.MeasuresTasks ? config.Warmup ?? AutoscaleConfig.DefaultWarmup : config.Warmup,
        };
        foreach (var line in ServiceText.Settings(AutoscaleOptions.Table.List(filled)))
            yield return line;
        if (service.AutoscaleStatus!.Problem is { } problem)
            yield return $" Problem:\t{problem}";
        foreach (var decision in service.AutoscaleStatus.Decisions.Reverse())
            yield return $" Scaled:\t{Describe(decision, now)}";
    }

    private static AutoscaleConfig? Find(Service service) =>
        service.AutoscaleStatus is null ? null : AutoscaleOptions.Effective(service.Spec);

    private static string Describe(AutoscaleDecision decision, DateTimeOffset now) =>
        $"from {decision.From} to {decision.To} {Humanized.Ago(decision.At, now).ToLowerInvariant()}: {decision.Reason}";
}
