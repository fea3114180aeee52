using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Tests.Unit.Worker.Disks;

public sealed class CleanupPlanTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string Digest = "@sha256:" + new string('a', 64);
    private static readonly CleanupFacts Facts = new(Now, TimeSpan.FromMinutes(2)) { DisposableTasks = ["swarm"] };

    [Theory]
    [InlineData("r.example/a:1 r.example/a@", "Cache")]
    [InlineData("r.example/a@", "Cache")]
    [InlineData("", "NoRegistry")]
    [InlineData("r.example/a:1", "NoRegistry")]
    [InlineData("r.example/a:1 r.example/a@ r.example/mine:1", "NoRegistry")]
    public void A_person_s_image_may_go_only_if_its_every_name_was_pulled_or_pushed(string names, string verdict) =>
        Assert.Equal(verdict, Judge(Image(ImageNeed.None, 300, names)));

    [Fact]
    public void An_image_stays_for_containers_services_silent_managers_and_a_recent_use()
    {
        Assert.Equal("InUse", Judge(With(Built(ImageNeed.OldVersion, 300), image => image with { IsInUse = true })));
        Assert.Equal("Needed", Judge(Built(ImageNeed.Essential, 300)));
        Assert.Equal("ManagersUnknown", Judge(Built(ImageNeed.Unknown, 300)));
        Assert.Equal("Recent", Judge(Image(ImageNeed.None, 1)));
        Assert.Equal("Recent", Judge(Built(ImageNeed.None, -1))); // the managers' response is older than its use
    }

    [Fact]
    public void An_old_version_needs_no_registry_and_gives_way_at_the_floor_however_young_it_is()
    {
        var step = CleanupPlan.Judge(With(Built(ImageNeed.OldVersion, 300), image => image with { EndedContainers = ["c"] }), Facts);
        Assert.Equal((CleanupStage.OldVersion, null, false), (step.Stage, step.Kept, step.NeedsSource));
        Assert.Equal("OldVersion at the floor", Judge(Built(ImageNeed.OldVersion, 1)));
        Assert.True(CleanupPlan.Judge(Image(ImageNeed.OldVersion, 300), Facts).NeedsSource);
    }

    [Theory]
    [InlineData(false, false, 30, "Recent")]
    [InlineData(false, false, 61, "Obsolete")]
    [InlineData(true, false, 30, "Obsolete")] // its stack was removed
    [InlineData(true, true, 30, "Recent")] // a deploy may have built an old version again
    public void The_last_build_of_a_repository_waits_for_its_deploy(bool isUsed, bool isOldVersion, int minutes, string verdict) =>
        Assert.Equal(verdict, Judge(With(Built(isOldVersion ? ImageNeed.OldVersion : ImageNeed.None, minutes), image => image with
        {
            Mark = new("id", isUsed, []), NewestTagAt = Now.AddMinutes(-minutes),
        })));

    [Fact]
    public void The_own_files_of_an_ended_task_go_unless_they_may_be_data()
    {
        Assert.Equal("EndedTask", Judge(Ended("swarm")));
        Assert.Equal("Data", Judge(Ended("compose")));
        Assert.Equal("Data", Judge(Ended("swarm") with { Usage = new(1 << 30, 1) { HasMatch = true } }));
        Assert.Equal("Data", Judge(Ended("swarm") with { Usage = new(4096, 1) }));
        Assert.Equal("EndedTask", Judge(Ended("swarm") with { Usage = new(4096, 1000) }));
    }

    [Fact]
    public void Things_give_way_by_their_stage_and_then_by_their_last_use_and_data_never()
    {
        DiskItem[] items =
        [
            new(DiskItemKind.BackupBase, "data@backup-base", []), new(DiskItemKind.TaskLogs, "logs", []),
            Built(ImageNeed.OldVersion, 900) with { Name = "version" }, Built(ImageNeed.None, 800) with { Name = "removed" },
            Ended("swarm"),
            Image(ImageNeed.None, 60) with { Name = "new" }, new(DiskItemKind.BuildCache, "cache", []) { LastUsed = Now.AddHours(-2) },
            Image(ImageNeed.None, 180) with { Name = "old" }, Built(ImageNeed.Essential, 999), new(DiskItemKind.Volume, "data", []),
            new(DiskItemKind.StandbyCopy, "data@replica", []), new(DiskItemKind.FormerCopy, "data.diverged-1", []),
            new(DiskItemKind.BackupBase, "data@verifying", []), new(DiskItemKind.Registry, "registry", []),
        ];
        var order = CleanupPlan.Order(items.Select(item => CleanupPlan.Judge(item, Facts)));
        Assert.Equal(
            ["old", "cache", "new", "swarm", "removed", "version", "logs", "data@backup-base"], order.Select(step => step.Item.Name));
        Assert.Equal(CleanupStage.BackupBase, Assert.Single(order, step => step.IsForFloor).Stage);
    }

    [Theory]
    [InlineData(null, null, 100, 15, 20)]
    [InlineData(null, null, 4000, 30, 40)]
    [InlineData(85, null, 4000, 600, 800)]
    [InlineData(70, 50, 100, 30, 50)]
    [InlineData(null, 90, 100, 5, 10)]
    public void The_default_marks_leave_a_large_disk_alone_and_set_ones_do_not(int? high, int? low, long size, long start, long end)
    {
        var marks = new CleanupMarks { High = high, Low = low };
        Assert.Equal((start, end), (Rounded(marks.StartBelow(size << 30)), Rounded(marks.StopAt(size << 30))));

        static long Rounded(long bytes) => (bytes + (1 << 29)) >> 30;
    }

    [Theory]
    [InlineData(1_000, 40, true, false)]
    [InlineData(1_000, 170, false, false)]
    [InlineData(1_000, 200, false, true)]
    [InlineData(0, 0, false, true)]
    public void The_marks_hold_for_inodes_too(long inodes, long free, bool isHigh, bool isLow)
    {
        var (marks, disk) = (new CleanupMarks(), new Orchestrator.Linux.FileSystemUsage(1 << 30, 1 << 29, inodes, free, 0));
        Assert.Equal((isHigh, isLow), (marks.IsHigh(disk), marks.IsLow(disk)));
    }

    private static string Judge(DiskItem item)
    {
        var step = CleanupPlan.Judge(item, Facts);
        return step.Kept?.ToString() ?? $"{step.Stage}{(step.IsForFloor ? " at the floor" : "")}";
    }

    private static DiskItem With(DiskItem item, Func<ImageFacts, ImageFacts> change) => item with { Image = change(item.Image!) };

    private static DiskItem Ended(string task) =>
        new(DiskItemKind.Container, task, []) { Container = new("c") { Task = task, IsEndedTask = true }, Usage = new(1 << 30, 1) };

    private static DiskItem Built(ImageNeed need, int minutesAgo) =>
        With(Image(need, minutesAgo, ""), image => image with { Mark = new("id", IsUsed: true, []) });

    private static DiskItem Image(ImageNeed need, int minutesAgo, string names = "r.example/a@")
    {
        var all = names.Replace("@", Digest, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var used = Now.AddMinutes(-minutesAgo);
        return new(DiskItemKind.Image, "image", []) { LastUsed = used, Image = new(new("id", [.. all], used), need) };
    }
}
