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

    [Fact]
    public void A_small_cluster_takes_a_snapshot_before_its_log_has_three_megabytes()
    {
        var schedule = new SnapshotSchedule(new() { Self = new(1), Voters = [] }, last: 0, bytes: 100_000);
        schedule.Grew(3_000_000);
        Assert.True(schedule.TryBegin(applied: 5000, interval: 10_000));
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
