using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class CronScheduleTests
{
    [Theory]
    [InlineData("0 3 * * *", "2026-01-01T02:59:59Z", "2026-01-01T03:00:00Z")]
    [InlineData("0 3 * * *", "2026-01-01T03:00:00Z", "2026-01-02T03:00:00Z")]
    [InlineData("0 3 * * *", "2026-01-01T04:00:00+02:00", "2026-01-01T03:00:00Z")]
    [InlineData("*/15 * * * *", "2026-01-01T00:16:00Z", "2026-01-01T00:30:00Z")]
    [InlineData("0 0 29 2 *", "2026-01-01T00:00:00Z", "2028-02-29T00:00:00Z")]
    [InlineData("@hourly", "2026-01-01T00:00:00Z", "2026-01-01T01:00:00Z")]
    [InlineData("@weekly", "2026-01-01T00:00:00Z", "2026-01-04T00:00:00Z")]
    public void The_next_time_is_the_first_after_the_given_one_in_UTC(string text, string after, string next) =>
        Assert.Equal(Time(next), Next(text, after));

    [Fact]
    public void With_a_day_and_a_weekday_either_one_is_enough()
    {
        Assert.Equal(Time("2026-01-02T00:00:00Z"), Next("0 0 13 * 5", "2026-01-01T00:00:00Z")); // a Friday
        Assert.Equal(Time("2026-01-13T00:00:00Z"), Next("0 0 13 * 5", "2026-01-10T00:00:00Z")); // a Tuesday
    }

    [Theory]
    [InlineData("", "expected five fields")]
    [InlineData("0 0 3 * * *", "expected five fields")]
    [InlineData("@every_second", "expected five fields")]
    [InlineData("@sometimes", "expected five fields")]
    [InlineData("61 * * * *", "invalid schedule '61 * * * *': ")]
    [InlineData("CRON_TZ=Asia/Tokyo 0 0 * * *", "give the schedule the zone Asia/Tokyo")]
    [InlineData("0 0 30 2 *", "names a day that does not exist")]
    public void An_invalid_schedule_is_refused_with_the_reason(string text, string reason)
    {
        Assert.False(CronSchedule.TryParse(text, null, out _, out var error));
        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_time_zone_is_refused()
    {
        Assert.False(CronSchedule.TryParse("@daily", "Europe/Nowhere", out _, out var error));
        Assert.StartsWith("unknown time zone 'Europe/Nowhere'", error, StringComparison.Ordinal);
    }

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    private static DateTimeOffset? Next(string text, string after) =>
        CronSchedule.TryParse(text, null, out var schedule, out var error) ? schedule.Next(Time(after)) : throw new FormatException(error);
}
