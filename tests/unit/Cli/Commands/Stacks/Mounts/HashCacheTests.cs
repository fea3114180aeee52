using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Local;
using Orchestrator.Server.Local;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks.Mounts;

public sealed class HashCacheTests : IDisposable
{
    private static readonly DateTime Modified = new(2020, 1, 1, 0, 0, 0, 123, DateTimeKind.Utc);

    private static readonly FileEntry Hashed = new("file", FileEntryKind.File) { Size = 5 << 20, Mode = 0b110_100_100, Content = "hash" };

    private readonly TemporaryDirectory work = new();
    private ILocalFiles files = new LinuxFiles();

    public HashCacheTests() => Write("1", Modified);

    private static DateTimeOffset Later => TimeProvider.System.GetUtcNow().AddMinutes(1);

    private ContextFile Local => new(work["file"], "file", files.Find(work["file"])!, null);

    private string Folder => work["cache/orch/hashes"];

    [Fact]
    public void The_ctime_shows_an_edit_that_keeps_size_and_mtime()
    {
        Store(Later);
        Assert.Equal(Hashed, Open().Find(Local));
        for (var before = Local.Status.Version!.Values; Local.Status.Version!.Values.SequenceEqual(before);)
            Write("2", Modified); // until the file system's clock has ticked
        Assert.Null(Open().Find(Local));
    }

    [Fact]
    public void A_file_that_has_changed_just_before_the_scan_is_read_again()
    {
        Store(DateTimeOffset.FromUnixTimeSeconds(Local.Status.Version!.ChangedSeconds + 2));
        Assert.Null(Open().Find(Local));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-123, false)]
    public void Without_a_ctime_only_a_time_with_a_fraction_of_a_second_counts(int milliseconds, bool isKept)
    {
        files = PortableFiles.Instance;
        Write("1", Modified.AddMilliseconds(milliseconds));
        Store(Later);
        Assert.Equal(isKept, Open().Find(Local) is not null);
        Write("2", Modified.AddMilliseconds(1));
        Assert.Null(Open().Find(Local));
    }

    [Fact]
    public void A_file_is_read_again_when_Git_says_something_else_about_it()
    {
        Store(Later);
        Assert.Null(Open().Find(Local with { Indexed = new("file") { HasConvertedLineEnds = true } }));
    }

    [Fact]
    public void A_damaged_cache_and_that_of_another_path_are_empty()
    {
        Store(Later);
        var path = Assert.Single(Directory.GetFiles(Folder));
        var bytes = File.ReadAllBytes(path);
        Store(Later, "/other");
        File.WriteAllBytes(Directory.GetFiles(Folder).Single(other => other != path), bytes);
        Assert.Null(Open("/other").Find(Local));

        bytes[bytes.AsSpan().IndexOf("hash"u8)]++;
        Assert.All([bytes, bytes[..5], []], damaged =>
        {
            File.WriteAllBytes(path, damaged);
            Assert.Null(Open().Find(Local));
        });
    }

    [Fact]
    public void A_cache_that_others_can_open_is_not_used_and_one_that_cannot_be_written_is_no_error()
    {
        Store(Later);
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherWrite);
        Assert.Null(Open().Find(Local));

        Directory.Delete(Folder, recursive: true);
        File.WriteAllText(Folder, "");
        Store(Later);
        Assert.Null(Open().Find(Local));
    }

    [Fact]
    public void The_oldest_files_give_way_when_the_cache_is_full()
    {
        Store(Later, "/other");
        var old = Assert.Single(Directory.GetFiles(Folder));
        using (var file = File.OpenHandle(old, access: FileAccess.Write))
            RandomAccess.SetLength(file, 64 << 20);
        File.SetLastWriteTimeUtc(old, Modified);
        Store(Later);
        Assert.Equal((false, Hashed), (File.Exists(old), Open().Find(Local)));
    }

    public void Dispose() => work.Dispose();

    private void Write(string text, DateTime modified)
    {
        File.WriteAllText(work["file"], text);
        File.SetLastWriteTimeUtc(work["file"], modified);
    }

    private HashCacheFile? FileOf(string top) =>
        HashCacheFile.For(new Dictionary<string, string> { ["XDG_CACHE_HOME"] = work["cache"] }, top);

    private HashCache Open(string top = "/site") => new(FileOf(top), Later);

    private void Store(DateTimeOffset began, string top = "/site")
    {
        var cache = new HashCache(FileOf(top), began);
        cache.Add(Local, Hashed);
        cache.Save();
    }
}
