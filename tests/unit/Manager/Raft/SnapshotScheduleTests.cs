using Orchestrator.Manager.Raft.Node;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class SnapshotScheduleTests
{
    private static readonly RaftNodeOptions Options = new() { Self = new(1), Voters = [], SnapshotEntries = 10, SnapshotBytes = 1000 };

    [Fact]
    public void A_snapshot_is_due_after_so_many_entries_or_bytes()
    {
        var schedule = new SnapshotSchedule(Options, last: 0, bytes: 0);
        Assert.False(schedule.TryBegin(9));
        Assert.True(schedule.TryBegin(10));
        Assert.False(schedule.TryBegin(30)); // one at a time
        schedule.Stored(0);
        schedule.Grew(1000);
        Assert.True(schedule.TryBegin(11));
    }

    [Fact]
    public void The_log_first_grows_by_the_size_of_the_last_snapshot()
    {
        var schedule = new SnapshotSchedule(Options, last: 0, bytes: 5000);
        schedule.Grew(4999);
        Assert.False(schedule.TryBegin(100));
        schedule.Grew(1);
        Assert.True(schedule.TryBegin(100));
    }

    [Theory]
    [InlineData(0, 1000)]
    [InlineData(5000, 5000)]
    [InlineData(1 << 30, 32 << 20)]
    public void The_entries_that_are_kept_for_followers_are_about_as_large_as_the_snapshot(long snapshot, long kept) =>
        Assert.Equal(kept, new SnapshotSchedule(Options, last: 0, snapshot).KeepBytes);

    [Theory]
    [InlineData(100_000, 3_000_000, true)]
    [InlineData(5_000_000, 60_000_000, false)]
    [InlineData(5_000_000, 70_000_000, true)]
    public void Only_a_small_state_gets_a_snapshot_after_a_few_megabytes_of_entries(long snapshot, int entryBytes, bool isDue)
    {
        var schedule = new SnapshotSchedule(new() { Self = new(1), Voters = [] }, last: 0, snapshot);
        for (var entry = 0; entry < 100; entry++)
            schedule.Grew(entryBytes / 100);
        Assert.Equal(isDue, schedule.TryBegin(applied: 100, interval: 10_000));
    }

    [Fact]
    public void A_required_snapshot_is_taken_once_when_the_stored_log_has_been_applied()
    {
        var schedule = new SnapshotSchedule(Options, last: 0, bytes: 5000);
        schedule.Require(4);
        Assert.False(schedule.TryBegin(3));
        Assert.True(schedule.TryBegin(4));
        schedule.Stored(5000);
        Assert.False(schedule.TryBegin(5));
    }

    [Fact]
    public void A_required_snapshot_waits_for_an_entry_after_the_last_one()
    {
        var schedule = new SnapshotSchedule(Options, last: 4, bytes: 0);
        schedule.Require(4);
        Assert.False(schedule.TryBegin(4));
        Assert.True(schedule.TryBegin(5));
    }

    [Fact]
    public void A_leaders_snapshot_counts_as_the_last_one()
    {
        var schedule = new SnapshotSchedule(Options, last: 0, bytes: 0);
        schedule.Grew(5000);
        schedule.Replaced(100, 50);
        schedule.Grew(50);
        Assert.False(schedule.TryBegin(109));
        Assert.True(schedule.TryBegin(110));
    }
}
