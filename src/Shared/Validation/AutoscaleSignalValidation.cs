using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the metric and the schedule of an autoscaled service.</summary>
internal static class AutoscaleSignalValidation
{
    /// <summary>The leader reads each window at every plan of the service.</summary>
    internal const int MaxWindows = 20;

    internal static void Check(ProblemCollector found, AutoscaleConfig config, ServiceSpec spec)
    {
        if (config.Metric is { } metric)
        {
            var where = AutoscaleOptions.Table.Locate(spec, nameof(config.Metric));
            found.When(metric.Command is null, where, "autoscaling's metric needs a command");
            found.When(metric.Target is null, where, "autoscaling's metric needs a target: the part of the number for each replica");
            found.When(metric.Service is { } name && StackPeers.FullName(spec, name) == spec.Name, where,
                "autoscaling's metric.service names the service itself: leave it out");
        }

        var schedule = AutoscaleOptions.Table.Locate(spec, nameof(config.Schedule));
        found.When(config.Schedule?.Count > MaxWindows, schedule, $"autoscaling's schedule can have {MaxWindows} windows at most");
        foreach (var (index, window) in (config.Schedule ?? []).Take(MaxWindows).Index())
            found.Add(OfWindow(window ?? new(), config).Select(text => new Problem(schedule, $"window {index + 1}: {text}")));
    }

    private static IEnumerable<string> OfWindow(AutoscaleWindow window, AutoscaleConfig config)
    {
        foreach (var (key, text) in new[] { ("from", window.From), ("to", window.To) })
        {
            if (text is null)
                yield return $"{key} is missing: write times such as \"0 8 * * 1-5\"";
            else if (!CronSchedule.TryParse(text, null, out _, out var error))
                yield return $"{key}: {error}";
        }

        if (window.From is not null && window.From == window.To)
            yield return "from and to are the same times, so it never opens";
        if (window.Zone is { } zone && ScheduleOptions.Zone.Check("zone", zone) is { } unknown)
            yield return unknown;
        if (window.Min is not > 0)
            yield return "min must be a whole number from 1";
        else if (config.Max > 0 && (ulong)window.Min > config.Max)
            yield return $"min {window.Min} is above autoscaling's max {config.Max}";
    }
}
