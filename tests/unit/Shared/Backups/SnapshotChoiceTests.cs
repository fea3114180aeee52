using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Backups;

public sealed class SnapshotChoiceTests
{
    private static readonly BackupLineage Ours = new("ours"), New = new("new");

    private static readonly BackupSnapshot First = Snapshot("aa11", day: 1, "first"), Second = Snapshot("aa22", day: 2, "first");

    [Theory]
    [InlineData(null)]
    [InlineData("latest")]
    public void The_latest_is_the_newest_complete_snapshot(string? wanted) => Assert.Equal(
        new SnapshotChoice(Second, null),
        SnapshotChoice.Make([Second, First, Snapshot("bb", day: 3, "") with { IsIncomplete = true }], wanted, Ours));

    [Fact]
    public void A_history_that_began_empty_after_another_one_is_the_latest_only_when_it_spans_seven_days()
    {
        static BackupSnapshot Fresh(int day) => Snapshot("bb", day, "second") with { BeganEmpty = true };

        Assert.Equal(
            new SnapshotChoice(
                null,
                "its data has begun empty less than 7 days before its last backup, so name one of these snapshots: "
                + "bb of 2026-01-08 00:00:00 UTC from host, or aa11 of 2026-01-01 00:00:00 UTC from host"),
            SnapshotChoice.Make([First, Fresh(2), Fresh(8)], null, Ours with { History = "second", IsLive = true }));
        Assert.Equal(new SnapshotChoice(Fresh(9), null), SnapshotChoice.Make([First, Fresh(2), Fresh(9)], null, Ours));
        Assert.Equal(new SnapshotChoice(Fresh(2), null), SnapshotChoice.Make([Fresh(2)], null, Ours));
    }

    [Fact]
    public void The_clusters_own_snapshots_come_before_newer_ones_of_another_cluster()
    {
        var choice = SnapshotChoice.Make([First, Snapshot("bb", day: 2, "second") with { Source = "theirs" }], null, Ours);
        Assert.Equal(First, choice.Snapshot);
        Assert.Contains("another cluster has made it", choice.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_cluster_takes_the_newest_snapshot_unless_two_clusters_wrote_side_by_side()
    {
        var theirs = Snapshot("bb", day: 2, "second") with { Source = "theirs" };
        Assert.Equal(new SnapshotChoice(theirs, null), SnapshotChoice.Make([First, theirs], null, New));

        var choice = SnapshotChoice.Make([First, theirs, Snapshot("cc", day: 3, "first")], null, New);
        Assert.Null(choice.Snapshot);
        Assert.StartsWith("two clusters have made snapshots", choice.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rehearsals_newer_snapshot_is_passed_over_while_the_volume_lives_and_is_a_candidate_after_its_loss()
    {
        BackupSnapshot[] all = [First, Second, Snapshot("bb", day: 3, "rehearsal")];
        Assert.Equal(Second, SnapshotChoice.Make(all, null, Ours with { History = "first", IsLive = true }).Snapshot);
        Assert.Matches("name one .*: aa22 .*, or bb ", SnapshotChoice.Make(all, null, Ours with { History = "first" }).Notice);
    }

    [Fact]
    public void A_history_without_snapshots_stands_for_the_one_before_it() => Assert.Equal(
        Second,
        SnapshotChoice.Make(
            [First, Snapshot("bb", day: 1, "rehearsal"), Second], null, Ours with { History = "next", Snapshot = "aa2", IsLive = true }).Snapshot);

    [Theory]
    [InlineData(12, null)]
    [InlineData(36, "bb")]
    public void A_new_cluster_takes_a_later_history_only_if_it_began_after_the_last_snapshot_of_the_former(int hours, string? id) =>
        Assert.Equal(
            id,
            SnapshotChoice.Make([First, Second, Snapshot("bb", day: 3, BackupHistory.CreateId(First.Time.AddHours(hours)))], null, New)
                .Snapshot?.Id);

    [Theory]
    [InlineData("aa1", "aa11", null)]
    [InlineData("bb", "bb33", "snapshot bb33 is missing files that restic could not read")]
    [InlineData("aa", null, "several snapshots begin with 'aa': give more of the id")]
    [InlineData("cc", null, "the repository has no snapshot 'cc' of it")]
    [InlineData("", null, "the repository has no snapshot '' of it")]
    public void The_beginning_of_an_id_must_name_one_snapshot(string wanted, string? id, string? notice)
    {
        var choice = SnapshotChoice.Make([First, Second, Snapshot("bb33", day: 3, "") with { IsIncomplete = true }], wanted, Ours);
        Assert.Equal(id, choice.Snapshot?.Id);
        Assert.Equal(notice, choice.Notice);
    }

    [Fact]
    public void Without_a_complete_snapshot_there_is_no_latest() => Assert.Equal(
        new SnapshotChoice(null, "the repository has no complete snapshot of it"),
        SnapshotChoice.Make([First with { IsIncomplete = true }], null, Ours));

    private static BackupSnapshot Snapshot(string id, int day, string history) =>
        new() { Id = id, Time = new(2026, 1, day, 0, 0, 0, TimeSpan.Zero), History = history, Node = "host", Source = "ours" };
}
