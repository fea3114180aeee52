using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class BackupStatusPlanTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly BackupSnapshot Earlier = new() { Id = "aaaaaaaa00", Source = "own", Time = Noon.AddDays(-1), Node = "one" };
    private static readonly BackupSnapshot Last = Earlier with { Id = "bbbbbbbb00", Time = Noon };

    private static readonly BackupStatus Saved = new()
    {
        Snapshot = Last.ShortId, SnapshotTime = Noon, Node = "one", Request = 3, Repository = BackupRepository.Digest("/backups"),
    };

    [Theory]
    [InlineData("/backups/", true)]
    [InlineData("/other", false)]
    [InlineData(null, false)]
    public void A_status_holds_only_for_its_repository(string? repository, bool stays)
    {
        var status = BackupStatusPlan.For(Saved, repository);
        Assert.Equal((stays ? Last.ShortId : null, 3ul), (status.Snapshot, status.Request));
    }

    [Fact]
    public void A_status_of_the_last_release_is_taken_for_the_present_repository() =>
        Assert.Equal(Saved, BackupStatusPlan.For(Saved with { Repository = null }, "/backups"));

    [Fact]
    public void A_repository_without_the_volumes_own_snapshots_counts_as_missing_until_they_are_back()
    {
        var missing = Saved with { Snapshot = null, SnapshotTime = null, MissingSnapshot = Last.ShortId };
        Assert.Equal(missing, BackupStatusPlan.Compare(Saved, null, "own"));
        Assert.Equal(missing, BackupStatusPlan.Compare(Saved, [Earlier with { Source = "another cluster" }], "own"));
        Assert.Equal(missing, BackupStatusPlan.Compare(missing, [], "own"));
        Assert.Equal(Saved, BackupStatusPlan.Compare(missing with { Error = "it has vanished" }, [Earlier, Last], "own"));
    }

    [Fact]
    public void An_earlier_snapshot_counts_when_the_last_one_was_removed() => Assert.Equal(
        Saved with { Snapshot = Earlier.ShortId, SnapshotTime = Earlier.Time }, BackupStatusPlan.Compare(Saved, [Earlier], "own"));

    [Fact]
    public void Nothing_is_missing_before_the_first_backup() => Assert.Equal(new(), BackupStatusPlan.Compare(new(), null, "own"));
}
