using Orchestrator.Tests.Support;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.ProjectFiles;

namespace Orchestrator.Tests.Unit.Worker.Engine.ProjectFiles;

public sealed class EmptyTreeWatchTests : IDisposable
{
    private readonly TemporaryDirectory work = new();
    private readonly DirectoryWatch directories = new();
    private readonly string top;

    public EmptyTreeWatchTests()
    {
        top = work["volume/_data"];
        Directory.CreateDirectory($"{top}/a/b");
        File.WriteAllText(work["outside"], "data");
    }

    [Theory]
    [InlineData("file")]
    [InlineData("a/b/file")]
    public Task A_new_file_is_reported_at_any_depth(string name) => ExpectReportAsync(() => File.WriteAllText($"{top}/{name}", ""));

    [Fact]
    public Task A_file_that_is_moved_in_is_reported() => ExpectReportAsync(() => File.Move(work["outside"], $"{top}/a/file"));

    [Fact]
    public Task A_new_link_is_reported() => ExpectReportAsync(() => File.CreateSymbolicLink($"{top}/link", "nowhere"));

    [Fact]
    public Task A_new_directory_is_reported_because_it_has_no_watch() => ExpectReportAsync(() => Directory.CreateDirectory($"{top}/a/c"));

    [Fact]
    public async Task The_removal_of_the_volume_is_reported_while_its_directory_is_open()
    {
        Directory.Delete($"{top}/a", recursive: true);
        using var mounted = new FolderTree(top).OpenDirectory("");
        await ExpectReportAsync(() => Directory.Delete(top));
    }

    [Fact]
    public async Task A_scan_and_a_write_in_another_volume_are_not_reported()
    {
        using var watch = EmptyTreeWatch.Begin(directories, top)!;
        Assert.False(new WriteScanner(new(top), new(), TimeProvider.System).IsWritten(""));

        // The kernel keeps the order of events, so any earlier one has arrived before this report.
        var other = Directory.CreateDirectory(work["other/_data"]).FullName;
        await ExpectReportAsync(() => File.WriteAllText($"{other}/file", ""), other);
        Assert.False(watch.Changed.TryRead(out _));
    }

    [Fact]
    public void A_volume_with_a_file_is_not_watched()
    {
        File.WriteAllText($"{top}/a/b/file", "");
        Assert.Null(EmptyTreeWatch.Begin(directories, top));
    }

    [Fact]
    public void A_link_to_a_directory_is_not_followed()
    {
        Directory.CreateSymbolicLink($"{top}/link", Directory.CreateDirectory(work["elsewhere"]).FullName);
        Assert.Null(EmptyTreeWatch.Begin(directories, top));
    }

    [Fact]
    public void A_volume_with_many_directories_is_not_watched()
    {
        foreach (var number in Enumerable.Range(0, 100))
            Directory.CreateDirectory($"{top}/{number}");
        Assert.Null(EmptyTreeWatch.Begin(directories, top));
    }

    public void Dispose()
    {
        directories.Dispose();
        work.Dispose();
    }

    private async Task ExpectReportAsync(Action change, string? volume = null)
    {
        using var watch = EmptyTreeWatch.Begin(directories, volume ?? top);
        Assert.NotNull(watch);
        change();
        var stop = TestContext.Current.CancellationToken;
        Assert.True(await watch.Changed.WaitToReadAsync(stop).AsTask().WaitAsync(TestTimeout.Default, TimeProvider.System, stop));
    }
}
