using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Schedules;

/// <summary>One job of a <see cref="ScheduleYear"/>: the times at which it has to run by its leaders' clocks, and its runs.</summary>
internal sealed class ScheduledJob(ExpectedTimes times, ZoneOf2026 zone, DateTimeOffset start, DateTimeOffset end)
{
    private readonly SortedSet<DateTimeOffset> calendar = [.. times.Between(zone, start, end)];

    internal ServiceId Id { get; } = new($"{zone.Name} {times.Cron}");
    internal JobSchedule Schedule { get; } = new() { Cron = times.Cron, Zone = zone.Name, Deadline = times.Deadline, History = 2 };
    internal IReadOnlySet<DateTimeOffset> Calendar => calendar;
    internal HashSet<DateTimeOffset> Expected { get; } = [];

    /// <summary>The scheduled time of each task that a node got.</summary>
    internal List<DateTimeOffset> Made { get; } = [];

    /// <summary>The times that passed in an outage or a jump within the year. Each has to run, or to be reported.</summary>
    internal HashSet<DateTimeOffset> Unseen { get; } = [];

    /// <summary>The times that the job's history has named as missed.</summary>
    internal HashSet<DateTimeOffset> Reported { get; } = [];

    /// <summary>A leader saw its clock go through this period, so each time in it has to run.</summary>
    internal void ExpectAll(DateTimeOffset after, DateTimeOffset until) => Expected.UnionWith(Between(after, until));

    /// <summary>No leader saw this period. Its last time has to run late, if the deadline allows that.</summary>
    internal void ExpectLast(DateTimeOffset after, DateTimeOffset until)
    {
        if (until > end)
            return;
        var period = Between(after, until);

        // The correction of a clock that was years behind passes over the whole calendar so far.
        Unseen.UnionWith(period.Where(time => until - time < TimeSpan.FromDays(2)));
        Expected.UnionWith(period.TakeLast(1).Where(last => times.Deadline == TimeSpan.Zero || until - last <= times.Deadline));
    }

    /// <param name="limit">A clock that is far ahead reports the rest of the year, which must not excuse later times.</param>
    internal void Report(JobRun missed, DateTimeOffset limit) => Reported.UnionWith(
        Between(missed.ScheduledAt!.Value.AddTicks(-1), missed.ScheduledUntil ?? missed.ScheduledAt.Value).Where(time => time <= limit));

    private SortedSet<DateTimeOffset> Between(DateTimeOffset after, DateTimeOffset until) =>
        after < until ? calendar.GetViewBetween(after.AddTicks(1), until) : [];
}
