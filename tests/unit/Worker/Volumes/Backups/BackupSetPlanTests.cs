using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class BackupSetPlanTests
{
    private static readonly DateTimeOffset Three = new(2026, 1, 1, 3, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 3 * * *", 0, true)]
    [InlineData("@hourly", 59, true)]
    [InlineData("* * * * *", 0.2, true)]
    [InlineData("0 3 * * *", 61, false)]
    [InlineData("0 3 * * *", -1, false)]
    [InlineData(null, 0, false)]
    public void Only_a_backup_that_begins_in_time_has_the_time_of_its_schedule(string? cron, double seconds, bool isInTime) =>
        Assert.Equal(isInTime ? Three : null, BackupSetPlan.FindDueTime(cron, Three.AddSeconds(seconds)));

    /// <summary>Nodes of different releases have to derive the same id.</summary>
    [Fact]
    public void The_set_of_a_scheduled_backup_depends_on_the_stack_and_the_time()
    {
        Assert.Equal("4aa000ef3927", BackupSetPlan.CreateId("shop", Three));
        Assert.NotEqual(BackupSetPlan.CreateId("shop", Three), BackupSetPlan.CreateId("bank", Three));
        Assert.NotEqual(BackupSetPlan.CreateId("shop", Three), BackupSetPlan.CreateId("shop", Three.AddHours(1)));
    }

    [Fact]
    public void Files_wait_for_a_database_that_is_in_the_same_set_until_it_has_taken_its_instant()
    {
        var database = new DatabaseBackup("db") { Schedule = "@hourly", RequestedSet = "requested", TakenSet = "former" };
        Assert.True(BackupSetPlan.IsAwaited(database, "requested", due: null));
        Assert.True(BackupSetPlan.IsAwaited(database, "scheduled", Three));
        Assert.False(BackupSetPlan.IsAwaited(database with { TakenSet = "scheduled" }, "scheduled", Three));
        Assert.False(BackupSetPlan.IsAwaited(database, "scheduled", Three.AddMinutes(5)));
        Assert.False(BackupSetPlan.IsAwaited(database, "repeated", due: null));
    }

    [Fact]
    public void The_wait_ends_before_the_next_scheduled_backup()
    {
        Assert.Equal(TimeSpan.FromMinutes(4), BackupSetPlan.LimitWait("*/5 * * * *", Three, Three.AddMinutes(1)));
        Assert.Equal(TimeSpan.FromMinutes(8), BackupSetPlan.LimitWait("@hourly", Three, Three));
        Assert.Equal(TimeSpan.FromMinutes(8), BackupSetPlan.LimitWait("* * * * *", due: null, Three));
    }
}
