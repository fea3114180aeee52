using Orchestrator.Worker.Cleanup;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Worker.Cleanup;

public sealed class CleanupPlanTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string Digest = "@sha256:" + new string('a', 64);

    [Theory]
    [InlineData("r.example/a:1 r.example/a@", null)]
    [InlineData("r.example/a@", null)]
    [InlineData("", "NoRegistry")]
    [InlineData("r.example/a:1", "NoRegistry")]
    [InlineData("r.example/a:1 r.example/a@ r.example/mine:1", "NoRegistry")]
    public void Only_an_image_whose_every_name_was_pulled_or_pushed_may_go(string names, string? kept) =>
        Assert.Equal(kept, CleanupPlan.Judge(Image("id", 5, names), Ids(), Ids(), Now)?.ToString());

    [Fact]
    public void An_image_stays_for_containers_services_silent_managers_and_a_recent_use()
    {
        var image = Image("id", 5);
        Assert.Equal(KeepReason.InUse, CleanupPlan.Judge(image, Ids("id"), Ids(), Now));
        Assert.Equal(KeepReason.Needed, CleanupPlan.Judge(image, Ids(), Ids("id"), Now));
        Assert.Equal(KeepReason.ManagersUnknown, CleanupPlan.Judge(image, Ids(), null, Now));
        Assert.Equal(KeepReason.Recent, CleanupPlan.Judge(image, Ids(), Ids(), Now.AddHours(-6)));
    }

    [Fact]
    public void Images_and_build_cache_go_in_the_order_of_their_last_use()
    {
        CleanupItem[] items = [Item(Image("new", 1)), Item(Image("kept", 9)) with { Kept = KeepReason.Needed }, new(Now.AddHours(-2), []),
            Item(Image("old", 3))];
        Assert.Equal(["old", "cache", "new"], CleanupPlan.Order(items).Select(item => item.Image?.Id ?? "cache"));
    }

    [Fact]
    public void The_explanation_counts_a_shared_layer_once_and_names_the_largest_share_first()
    {
        CleanupItem[] items =
        [
            new(Now, [("base", 100), ("mine", 300)]) { Kept = KeepReason.NoRegistry }, new(Now, [("base", 100)]) { Kept = KeepReason.InUse },
        ];
        Assert.EndsWith(
            "These stay: 45% volumes; 30% images that no registry has (push or remove them); 10% images and build cache in use; "
            + "5% containers' own files and other data on the disk",
            CleanupPlan.Explain(items, [("volumes", 450), ("logs", 0)], size: 1000, free: 100), StringComparison.Ordinal);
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

    private static HashSet<string> Ids(params string[] ids) => new(ids, StringComparer.Ordinal);

    private static CleanupItem Item(ImageSnapshot image) => new(image.LastUsed, []) { Image = image };

    private static ImageSnapshot Image(string id, int hoursAgo, string names = "r.example/a@") => new(
        id, [.. names.Replace("@", Digest, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries)],
        Now.AddHours(-hoursAgo));
}
