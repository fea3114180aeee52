namespace Orchestrator.Tests.Simulation.Schedules;

/// <summary>A time zone in 2026, written down from its rules, so that the expectation needs neither Cronos nor the host's zones.</summary>
/// <param name="Outer">The offset in hours at the beginning and the end of the year.</param>
/// <param name="Inner">The offset between the two changes.</param>
internal sealed record ZoneOf2026(string Name, double Outer, double Inner, DateTime FirstChange, DateTime SecondChange)
{
    internal static IReadOnlyList<ZoneOf2026> All { get; } =
    [
        new("Europe/Berlin", 1, 2, new(2026, 3, 29, 1, 0, 0), new(2026, 10, 25, 1, 0, 0)),
        new("America/New_York", -5, -4, new(2026, 3, 8, 7, 0, 0), new(2026, 11, 1, 6, 0, 0)),
        new("Australia/Lord_Howe", 11, 10.5, new(2026, 4, 4, 15, 0, 0), new(2026, 10, 3, 15, 30, 0)),
    ];

    internal DateTime Local(DateTime utc) => utc.AddHours(utc >= FirstChange && utc < SecondChange ? Inner : Outer);
}

/// <summary>A cron expression, and the same as a condition on the local time.</summary>
internal sealed record ExpectedTimes(string Cron, Func<DateTime, bool> Matches)
{
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(15);

    internal static IReadOnlyList<ExpectedTimes> All { get; } =
    [
        new("30 2 * * *", t => t is { Hour: 2, Minute: 30 }),
        new("45 1 * * *", t => t is { Hour: 1, Minute: 45 }) { Deadline = TimeSpan.FromMinutes(10) },
        new("0 1-3 * * *", t => t is { Hour: >= 1 and <= 3, Minute: 0 }) { HasRange = true },
        new("15 2 * * 0", t => t is { Hour: 2, Minute: 15, DayOfWeek: DayOfWeek.Sunday }),
        new("@monthly", t => t is { Day: 1, Hour: 0, Minute: 0 }),
    ];

    internal TimeSpan Deadline { get; private init; }

    /// <summary>An expression with a range of hours also comes in an hour that is repeated.</summary>
    private bool HasRange { get; init; }

    /// <summary>Walks through the time. A local time that a change leaves out comes at the change, and a repeated one comes once.</summary>
    internal IEnumerable<DateTimeOffset> Between(ZoneOf2026 zone, DateTimeOffset after, DateTimeOffset until)
    {
        var reached = zone.Local(after.UtcDateTime);
        for (var time = after + Step; time <= until; time += Step)
        {
            var local = zone.Local(time.UtcDateTime);
            var comes = HasRange && Matches(local);
            while (reached < local)
                comes |= Matches(reached += Step);
            if (comes)
                yield return time;
        }
    }
}
