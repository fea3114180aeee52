using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.JobSchedule>;

namespace Orchestrator.Shared.Settings;

/// <summary>The keys of <c>x-orch.schedule</c>.</summary>
public static class ScheduleOptions
{
    private const int MaxHistory = 100;

    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    internal static readonly SettingSyntax<string?> Cron = SettingSyntax.Text() with
    {
        Placeholder = "cron", Explain = (_, text) => CronSchedule.TryParse(text, null, out var _, out var error) ? null : error,
    };

    // A client without time zones leaves the zone to the manager.
    internal static readonly SettingSyntax<string?> Zone =
        SettingSyntax.Text() with { Explain = (_, text) => CronSchedule.HostHasZones ? CronSchedule.CheckZone(text) : null };

    private static readonly SettingSyntax<int?> Overlap = SettingSyntax.Choice(StringComparison.Ordinal, "skip", "queue", "replace") with
    {
        Explain = (subject, text) => text != "allow" ? null : $"{subject} must be skip, queue or replace, not 'allow': "
            + "the runs of a job share its slots and their volumes, so only one runs at a time",
    };

    private static readonly SettingSyntax<TimeSpan?> Limit = SettingSyntax.Duration(
        "a duration from 1s to 365 days, or 0 for no limit", time => time == TimeSpan.Zero || (time?.TotalSeconds >= 1 && time <= MaxTime));

    public static ServiceSetting<JobSchedule> Table { get; } = new(
    [
        // Without its schedule the job would run at once, so a variable that is not set must not remove it.
        Key.TextOrMapping("schedule") with { IfEmpty = "write times such as \"30 2 * * *\", or leave the key out" },
        Key.Create("schedule.cron", Cron, s => s.Cron, (s, v) => s with { Cron = v! },
            "the times at which the job runs: five fields (minute, hour, day, month, weekday), or a name such as `@daily`")
            with { IsRequired = true, Flag = "schedule" },
        Key.Create("schedule.zone", Zone, s => s.Zone, (s, v) => s with { Zone = v },
            "the schedule's time zone, such as `Europe/Berlin`; UTC by default"),
        Key.Create("schedule.overlap", Overlap, s => (int)s.Overlap, (s, v) => s with { Overlap = (RunOverlap)(v ?? 0) },
            "what to do if a run is due before the last one has finished: `skip` (default), `queue` or `replace`"),
        Key.Create("schedule.deadline", Limit, s => s.Deadline, (s, v) => s with { Deadline = v ?? default },
            "the delay after which a late run counts as missed and is not started; 0, the default, is no limit"),
        Key.Create("schedule.timeout", Limit, s => s.Timeout, (s, v) => s with { Timeout = v ?? default },
            "the time after which a run is stopped; 0, the default, is no limit"),
        Key.Create("schedule.history", SettingSyntax.Count(1, MaxHistory), s => s.History, (s, v) => s with { History = v },
            $"the number of runs that are kept with their logs; {JobSchedule.DefaultHistory} by default"),
    ])
    {
        Noun = "a schedule", Blank = new(),
        Own = spec => spec.Orch?.Schedule, WithOwn = (spec, value) => spec with { Orch = (spec.Orch ?? new()) with { Schedule = value } },
    };

    public static JobSchedule? Effective(ServiceSpec spec) => Table.Effective(spec);
}
