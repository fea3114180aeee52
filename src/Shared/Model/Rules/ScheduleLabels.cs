using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Rules;

/// <summary>The service labels that set a job's schedule, for clients that drop <see cref="ServiceSpec.Orch"/>.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class ScheduleLabels
{
    /// <summary>The short form of <see cref="Cron"/>.</summary>
    public const string Prefix = "orch.schedule";
    public const string Cron = Prefix + ".cron";
    public const string Zone = Prefix + ".zone";
    public const string Overlap = Prefix + ".overlap";
    public const string Deadline = Prefix + ".deadline";
    public const string Timeout = Prefix + ".timeout";
    public const string History = Prefix + ".history";

    /// <summary>The job's schedule, from its own setting or else from its labels; null if it has none.</summary>
    public static JobSchedule? Effective(ServiceSpec spec) => spec.Orch?.Schedule ?? Parse(spec.Labels);

    /// <summary>Null without a cron expression. Another label with an invalid value counts as absent.</summary>
    public static JobSchedule? Parse(IReadOnlyDictionary<string, string> labels) =>
        (labels.GetValueOrDefault(Prefix) ?? labels.GetValueOrDefault(Cron)) is not { } cron ? null : new()
        {
            Cron = cron,
            Zone = labels.GetValueOrDefault(Zone),
            Overlap = ParseOverlap(labels.GetValueOrDefault(Overlap)) ?? RunOverlap.Skip,
            Deadline = GoDuration.Parse(labels.GetValueOrDefault(Deadline)) ?? TimeSpan.Zero,
            Timeout = GoDuration.Parse(labels.GetValueOrDefault(Timeout)) ?? TimeSpan.Zero,
            History = ParseHistory(labels.GetValueOrDefault(History)),
        };

    public static RunOverlap? ParseOverlap(string? text) => text switch
    {
        "skip" => RunOverlap.Skip,
        "queue" => RunOverlap.Queue,
        "replace" => RunOverlap.Replace,
        _ => null,
    };

    /// <summary>The end of a sentence about a text that <see cref="ParseOverlap"/> does not take.</summary>
    public static string DescribeWrongOverlap(string text) => $"must be skip, queue or replace, not '{text}'"
        + (text == "allow" ? ": the runs of a job share its slots and their volumes, so only one runs at a time" : "");

    public static int? ParseHistory(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;
}
