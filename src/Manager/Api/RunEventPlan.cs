using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Lists the events of a job's runs and of its schedule.</summary>
internal static class RunEventPlan
{
    /// <summary>An event <c>run</c> for each run with a new state, and <c>schedule</c> when a problem or pause begins or ends.</summary>
    internal static IEnumerable<(string Action, Dictionary<string, string> Attributes)> List(ScheduleStatus? before, ScheduleStatus after)
    {
        if (ReferenceEquals(before, after))
            yield break;
        if (before is not null && before.IsPaused != after.IsPaused)
            yield return ("schedule", Attributes(("paused", after.IsPaused ? "true" : "false")));
        else if (before?.Problem != after.Problem)
            yield return ("schedule", Attributes(("problem", after.Problem), ("next", after.Problem is null ? Time(after.Next) : null)));
        var known = (before?.Runs ?? []).Select(run => (run.Number, run.State)).ToHashSet();
        foreach (var run in after.Runs.Where(run => !known.Contains((run.Number, run.State))))
        {
            yield return ("run", Attributes(
                ("run", run.Number.ToString(CultureInfo.InvariantCulture)), ("state", run.State.ToWireName()),
                ("scheduled", Time(run.ScheduledAt)), ("exitCode", run.ExitCode?.ToString(CultureInfo.InvariantCulture)),
                ("reason", run.Reason), ("next", Time(after.Next))));
        }
    }

    private static string? Time(DateTimeOffset? time) => time is { } at ? FormattableString.Invariant($"{at.UtcDateTime:s}Z") : null;

    private static Dictionary<string, string> Attributes(params (string Name, string? Value)[] all) =>
        all.Where(one => one.Value is not null).ToDictionary(one => one.Name, one => one.Value!, StringComparer.Ordinal);
}
