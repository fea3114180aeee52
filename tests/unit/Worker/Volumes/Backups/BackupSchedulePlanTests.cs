using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

/// <summary>Times are minutes after noon.</summary>
public sealed class BackupSchedulePlanTests
{
    private static readonly BackupStatus AtNoon = new() { SnapshotTime = At(0) };

    [Theory]
    [InlineData("@hourly", 59, false, false, 60)]
    [InlineData("@hourly", 60, true, false, 120)]
    [InlineData("@hourly", 120, true, true, null)]
    [InlineData("* * * * *", 1, true, false, 6)]
    [InlineData("0 13 * * *", 60, true, false, 180)]
    public void A_backup_is_due_at_its_time_and_overdue_one_period_later_within_five_minutes_and_two_hours(
        string cron, int now, bool isDue, bool isOverdue, int? wake) => Assert.Equal(
        new BackupSchedulePlan(isDue, isOverdue, wake is { } minutes ? At(minutes) : null), Plan(cron, AtNoon, now));

    [Fact]
    public void The_first_backup_waits_for_the_first_time_after_the_policy_was_seen() =>
        Assert.Equal(new BackupSchedulePlan(false, false, At(60)), Plan("@hourly", new() { Since = At(10) }, now: 20));

    [Fact]
    public void One_backup_makes_up_for_all_missed_times() =>
        Assert.Equal(new BackupSchedulePlan(false, false, At(660)),
            Plan("@hourly", new() { Since = At(0), SnapshotTime = At(610) }, now: 611));

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_request_is_due_until_it_has_ended_also_without_a_schedule(int ended, bool isDue) => Assert.Equal(
        new BackupSchedulePlan(isDue, false, null),
        BackupSchedulePlan.Make(new(null, Request: 2, ""), new() { Request = (ulong)ended }, new(1, At(0)), At(0)));

    [Theory]
    [InlineData("0 13 * * *", 1, 201)]
    [InlineData("0 13 * * *", 3, 204)]
    [InlineData("0 13 * * *", 20, 260)]
    [InlineData("@hourly", 20, 240)]
    public void Failures_double_the_delay_up_to_an_hour_but_not_past_the_next_time(string cron, int count, int retry)
    {
        var failures = new BackupFailures(count, At(200));
        Assert.Equal(new BackupSchedulePlan(false, true, At(retry)), Plan(cron, AtNoon, now: 200, failures));
        Assert.True(Plan(cron, AtNoon, retry, failures).IsDue);
    }

    [Theory]
    [InlineData("@daily")]
    [InlineData(null)]
    public void An_outdated_backup_is_due_at_once_and_backs_off_after_a_failure(string? cron)
    {
        var order = new BackupOrder(cron, 0, "") { IsOutdated = true };
        Assert.True(BackupSchedulePlan.Make(order, AtNoon, default, At(1)).IsDue);
        Assert.Equal(new BackupSchedulePlan(false, false, At(3)), BackupSchedulePlan.Make(order, AtNoon, new(2, At(1)), At(1)));
    }

    [Fact]
    public void A_backup_for_which_another_volume_waits_does_not_back_off() =>
        Assert.True(BackupSchedulePlan.Make(new("@daily", 0, "") { IsAwaited = true }, AtNoon, new(9, At(1)), At(1)).IsDue);

    [Fact]
    public void A_clock_that_was_set_back_does_not_hold_backups_up() => Assert.True(Plan("@hourly", AtNoon, now: -600).IsDue);

    [Theory]
    [InlineData(VolumeOriginKind.Restore, 4, "known")]
    [InlineData(VolumeOriginKind.Move, 5, "known")]
    [InlineData(VolumeOriginKind.Failover, 5, "fresh")]
    [InlineData(VolumeOriginKind.Move, 6, "fresh")]
    [InlineData(VolumeOriginKind.Restore, 5, "fresh")]
    [InlineData(VolumeOriginKind.Empty, 5, "fresh")]
    [InlineData(VolumeOriginKind.Existing, 5, "fresh")]
    public void Retention_counts_on_only_while_the_data_is_known_to_continue(VolumeOriginKind origin, int epoch, string history)
    {
        var volume = new OwnedVolume
        {
            Name = "data", Id = "record", Epoch = (ulong)epoch, Primary = new("node"), Origin = new() { Kind = origin },
            Status = new() { Backup = new() { History = new() { Id = "known", Epoch = 4 } } },
        };
        var inherits = origin is VolumeOriginKind.Failover or VolumeOriginKind.Restore;
        Assert.Equal(
            new BackupHistory { Id = history, Epoch = volume.Epoch, BeganEmpty = history == "fresh" && !inherits },
            BackupSchedulePlan.ContinueHistory(volume, beganEmpty: true, "fresh"));
    }

    private static DateTimeOffset At(int minutes) => new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero).AddMinutes(minutes);

    private static BackupSchedulePlan Plan(string cron, BackupStatus status, int now, BackupFailures failures = default) =>
        BackupSchedulePlan.Make(new(cron, Request: 0, ""), status, failures, At(now));
}
