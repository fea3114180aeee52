using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks a job's schedule, in its own setting and in its labels.</summary>
public static class ScheduleValidation
{
    private const string Setting = "Orch.Schedule";
    private const string Labels = "Labels";
    private const int MaxHistory = 100;

    private static readonly TimeSpan MinTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    /// <summary>The check for a manager. A client without time zones leaves the zone to it.</summary>
    public static IReadOnlyList<Problem> CheckHostHasZones(ServiceSpec spec) =>
        ScheduleLabels.Effective(spec) is { Zone: { } zone } && !CronSchedule.HostHasZones && CronSchedule.CheckZone(zone) is { } problem
            ? [new(PathOf(spec, nameof(JobSchedule.Zone)), problem)]
            : [];

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        var labelled = ScheduleLabels.Parse(spec.Labels);
        foreach (var (key, value) in spec.Labels)
        {
            if (key != ScheduleLabels.Prefix && !key.StartsWith(ScheduleLabels.Prefix + ".", StringComparison.Ordinal))
                continue;
            if ((CheckLabel(key, value) ?? CheckAgainstCron(key, value, labelled)) is { } problem)
                found.Add(Labels, $"label '{key}' {problem}");
        }

        if (ScheduleLabels.Effective(spec) is not { } schedule)
            return;
        var where = spec.Orch?.Schedule is null ? Labels : Setting;
        found.When(!spec.Mode.IsJob, where, "only a job has a schedule: set the mode replicated-job or global-job");
        found.When(
            labelled is not null && labelled != schedule, where,
            $"the labels {ScheduleLabels.Prefix}* differ from the job's own schedule: remove them, or it with --schedule none");
        if (!CronSchedule.TryParse(schedule.Cron, null, out _, out var error))
            found.Add(PathOf(spec, nameof(schedule.Cron)), error);
        if (schedule.Zone is { } zone && CronSchedule.HostHasZones && CronSchedule.CheckZone(zone) is { } unknown)
            found.Add(PathOf(spec, nameof(schedule.Zone)), unknown);
        found.When(!IsLimit(schedule.Deadline), PathOf(spec, nameof(schedule.Deadline)),
            "a schedule's deadline must be from 1s to 365 days, or 0 for no deadline");
        found.When(!IsLimit(schedule.Timeout), PathOf(spec, nameof(schedule.Timeout)),
            "a schedule's timeout must be from 1s to 365 days, or 0 for no timeout");
        found.When(schedule.History is < 1 or > MaxHistory, PathOf(spec, nameof(schedule.History)),
            $"a schedule's history must be from 1 to {MaxHistory} runs");
    }

    private static string PathOf(ServiceSpec spec, string member) => spec.Orch?.Schedule is null ? Labels : $"{Setting}.{member}";

    private static bool IsLimit(TimeSpan time) => time == TimeSpan.Zero || (time >= MinTime && time <= MaxTime);

    private static string? CheckLabel(string key, string value) => key switch
    {
        ScheduleLabels.Prefix or ScheduleLabels.Cron or ScheduleLabels.Zone => null,
        ScheduleLabels.Overlap => ScheduleLabels.ParseOverlap(value) is null ? ScheduleLabels.DescribeWrongOverlap(value) : null,
        ScheduleLabels.Deadline or ScheduleLabels.Timeout =>
            GoDuration.Parse(value) is null ? $"must be a duration such as 90s, 5m or 24h, not '{value}'" : null,
        ScheduleLabels.History => ScheduleLabels.ParseHistory(value) is null ? $"must be a whole number, not '{value}'" : null,
        _ => $"is unknown: use {ScheduleLabels.Prefix}, and after it .zone, .overlap, .deadline, .timeout and .history",
    };

    private static string? CheckAgainstCron(string key, string value, JobSchedule? labelled) =>
        labelled is null ? $"needs the label {ScheduleLabels.Prefix} with the times, such as '30 2 * * *'"
        : key == ScheduleLabels.Cron && value != labelled.Cron ? $"differs from the label {ScheduleLabels.Prefix}: set one of them"
        : null;
}
