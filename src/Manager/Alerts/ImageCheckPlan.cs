using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Alerts;

/// <summary>Decides when the tags are checked, and which outdated images are new to the receivers.</summary>
internal static class ImageCheckPlan
{
    private const string Code = "ImagesOutdated";
    private const int MaxNames = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    /// <summary>Null while the check is off, or nobody would get its notice.</summary>
    internal static DateTimeOffset? FindDueTime(ClusterState state, DateTimeOffset now)
    {
        if (state.Swarm?.Spec is not { Orchestration.ChecksImages: true, Notifications.Receivers.Count: > 0 })
            return null;

        // A check in the future was stamped by a wrong clock.
        return state.ImageChecks.GetValueOrDefault(0) is { } last && last.At <= now + Interval ? last.At + Interval : now;
    }

    internal static IEnumerable<Service> ListServices(ClusterState state) => state.Services.Values
        .Where(service => !StackLifetime.IsPreview(state, service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel)));

    /// <summary>A running image is announced once, however often its tag moves, and also if a lookup fails in between.</summary>
    internal static RecordImageCheck Plan(ClusterState state, List<OutdatedService> rows, DateTimeOffset now)
    {
        HashSet<string> known = [.. state.ImageChecks.GetValueOrDefault(0)?.Announced ?? []];
        var announced = rows.Where(row => row.Error is null || known.Contains(KeyOf(row))).Select(KeyOf).Distinct(StringComparer.Ordinal);
        var added = rows.FindAll(row => row.Error is null && !known.Contains(KeyOf(row)));
        return new(new(now) { Announced = [.. announced] })
        {
            At = now, Notice = added.Count == 0 ? null : Describe(added, rows.FindAll(row => row.Error is not null), now),
        };
    }

    private static string KeyOf(OutdatedService row) => $"{row.Image}@{row.RunningDigest}";

    private static Alert Describe(List<OutdatedService> added, List<OutdatedService> unknown, DateTimeOffset now) => new()
    {
        Key = $"{ProblemSubject.Cluster}/{Code}", Code = Code, Name = "cluster", IsEvent = true, IsNotice = true, Since = now,
        Summary = added is [var only]
            ? $"service {only.Name} has a newer image"
            : FormattableString.Invariant($"{added.Count} services have newer images"),
        Reason = $"the tag points to a newer image for {List(added)}{(unknown.Count == 0 ? "" : $"; that is unknown for {List(unknown)}")}",
        Advice = "images are not updated automatically: deploy the stack with --pull when you are ready",
        Command = "orch stack outdated",
    };

    private static string List(List<OutdatedService> rows) => string.Join(", ", rows.Take(MaxNames).Select(r => $"{r.Name} ({r.Image})"))
        + (rows.Count > MaxNames ? FormattableString.Invariant($" and {rows.Count - MaxNames} more") : "");
}
