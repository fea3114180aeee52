using System.Globalization;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Backups;

/// <summary>A snapshot is written as its second, followed by the letter of its set if it has one.</summary>
public sealed class StackBackupPlanTests
{
    [Theory]
    [InlineData("100a 200b", "104a 204b", "200b 204b", null)]
    [InlineData("100a 200b", "104a", "100a 104a", null)]
    [InlineData("100a 200b", "190a 290b", "200b 290b", null)]
    [InlineData("100 200", "104 204", "200 204", "4s")]
    [InlineData("100 200", "104", "100 104", "4s")]
    [InlineData("100 200a", "104 204", "200a 204", "4s")]
    [InlineData("100a 200b", "260c", "200b 260c", "1m0s")]
    public void The_latest_backup_is_the_newest_that_has_missed_no_volume(string db, string uploads, string expected, string? spread)
    {
        var backup = StackBackupPlan.FindLatest([Saved("db", db), Saved("uploads", uploads)]);
        Assert.Equal(expected, Describe(backup));
        Assert.Empty(backup.Missing);
        Assert.Equal(
            spread is null ? null : $"the snapshots are the nearest in time, and up to {spread} apart",
            StackBackupPlan.DescribeSpread(backup));
    }

    [Theory]
    [InlineData("100a 200b 400d", "104a 300c", "400d 300c", "uploads")]
    [InlineData("100 200a 300b", "104", "300b 104", "")]
    public void A_volume_that_two_backups_have_missed_takes_no_other_volume_back(string db, string uploads, string expected, string missing)
    {
        SavedVolume[] volumes = [Saved("db", db), Saved("uploads", uploads)];
        var backup = StackBackupPlan.FindLatest(volumes);
        Assert.Equal((expected, missing), (Describe(backup), string.Concat(backup.Missing)));
        Assert.StartsWith("100", Describe(StackBackupPlan.FindComplete(volumes)!), StringComparison.Ordinal);
    }

    [Fact]
    public void Volumes_with_different_schedules_are_not_held_at_an_old_backup_of_both()
    {
        SavedVolume[] volumes = [Saved("db", "10a 100b 200d 300e") with { Schedule = "@hourly" }, Saved("uploads", "12a 203c")];
        var backup = StackBackupPlan.FindLatest(volumes);
        Assert.Equal("200d 203c", Describe(backup));
        Assert.StartsWith("newer snapshots of db (300e ", StackBackupPlan.DescribeNewer(backup, volumes), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_sets_the_volumes_of_a_task_are_of_one_instant()
    {
        SavedVolume[] volumes = [Saved("db", "100 200 300"), Saved("log", "100 300") with { Group = "db" }, Saved("uploads", "104 204")];
        Assert.Equal("100 100 104", Describe(StackBackupPlan.FindComplete(volumes)!));
    }

    [Theory]
    [InlineData(0, "100a 204b", "")]
    [InlineData(1, "200b 204b", "")]
    [InlineData(2, "300c 204b", "uploads")]
    public void A_named_backup_has_missed_only_a_volume_that_had_snapshots_before_it(int index, string expected, string missing)
    {
        SavedVolume[] volumes = [Saved("db", "100a 200b 300c"), Saved("uploads", "204b 404d")];
        var backup = StackBackupPlan.Find(volumes, "db", volumes[0].Snapshots[index]);
        Assert.Equal((expected, missing), (Describe(backup), string.Concat(backup.Missing)));
    }

    [Fact]
    public void The_history_before_a_failover_counts_and_a_rehearsal_does_not()
    {
        string[] histories = ["before", "own", "rehearsal", "own"];
        List<BackupSnapshot> all = [.. Saved("db", "1 2 3 4").Snapshots.Select((one, at) => one with { History = histories[at] })];
        Assert.Equal(["1", "2", "4"], StackBackupPlan.ListUpTo(all[^1], all).Select(one => one.Id));
    }

    private static string Describe(StackBackup backup) =>
        string.Join(' ', backup.Snapshots.OrderBy(part => part.Key, StringComparer.Ordinal).Select(part => part.Value.Id));

    private static SavedVolume Saved(string name, string snapshots) => new(name, name, "@daily", [.. snapshots.Split(' ').Select(Parse)]);

    private static BackupSnapshot Parse(string text)
    {
        var set = char.IsLetter(text[^1]) ? text[^1..] : null;
        var second = long.Parse(set is null ? text : text[..^1], CultureInfo.InvariantCulture);
        return new() { Id = text, Set = set, Time = DateTimeOffset.FromUnixTimeSeconds(second) };
    }
}
