using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;
using Orchestrator.Server.Local;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

public sealed class HashCacheTests : IDisposable
{
    private static readonly DateTime Modified = new(2020, 1, 1, 0, 0, 0, 123, DateTimeKind.Utc);

    private static readonly FileEntry Hashed = new("file", FileEntryKind.File) { Size = 5 << 20, Mode = 0b110_100_100, Content = "hash" };

    private readonly TemporaryDirectory work = new();
    private ILocalFiles files = new LinuxFiles();

    public HashCacheTests() => Write("1", Modified);

    private static DateTimeOffset Later => TimeProvider.System.GetUtcNow().AddMinutes(1);

    /// <summary>Another mounted path that has the file.</summary>
    private string Other => work["file"];

    private string Folder => work["cache/orch/hashes"];

    private FileVersion Version => new LinuxFiles().Find(work["file"])!.Version!;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_ctime_shows_an_edit_that_keeps_size_and_mtime(bool isClient)
    {
        files = isClient ? PortableFiles.Instance : files;
        Store(Later);
        Assert.Equal(Hashed, Find(Open()));
        for (var before = Version.Values; Version.Values.SequenceEqual(before);)
            Write("2", Modified); // until the file system's clock has ticked
        Assert.Null(Find(Open()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_that_has_changed_just_before_the_scan_is_read_again(bool isClient)
    {
        files = isClient ? PortableFiles.Instance : files;
        Store(DateTimeOffset.FromUnixTimeSeconds(Version.ChangedSeconds + 2));
        Assert.Null(Find(Open()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_inode_shows_a_directory_that_was_replaced_by_one_with_the_same_sizes_and_times(bool isClient)
    {
        files = isClient ? PortableFiles.Instance : files;
        Write("1", Modified, "site/file");
        Write("2", Modified, "next/file");
        var cache = Open();
        cache.Add(Look(cache, "site/file"), Hashed);
        cache.Save();
        Assert.NotNull(Find(Open(), "site/file"));
        ReplaceSite();
        Assert.Null(Find(Open(), "site/file"));
    }

    [Fact]
    public void The_client_keeps_no_hash_for_a_file_that_took_the_place_of_the_one_that_it_has_read()
    {
        files = PortableFiles.Instance;
        Write("1", Modified, "site/file");
        Write("2", Modified.AddMilliseconds(1), "next/file");
        var cache = Open();
        cache.Add(Look(cache, "site/file"), Hashed);
        ReplaceSite();
        cache.Save();
        Assert.Null(Find(Open(), "site/file"));
    }

    [Fact]
    public void The_client_keeps_the_hash_of_an_edited_file_beside_those_of_the_others()
    {
        files = PortableFiles.Instance;
        Write("1", Modified, "other");
        var first = Open();
        Assert.All(["file", "other"], name => first.Add(Look(first, name), Hashed));
        first.Save();
        Write("22", Modified);
        var second = Open();
        Assert.Equal((null, "hash"), (Find(second), Find(second, "other")?.Content));
        second.Add(Look(second), Hashed with { Content = "edited" });
        second.Save();
        Assert.Equal(("edited", "hash"), (Find(Open())?.Content, Find(Open(), "other")?.Content));
    }

    [Fact]
    public void The_client_always_reads_a_file_for_which_stat_gives_no_version()
    {
        files = PortableFiles.Instance;
        Write("1", Modified, "two\nlines");
        var cache = Open();
        Assert.All(["file", "two\nlines"], name => cache.Add(Look(cache, name), Hashed));
        cache.Save();
        Assert.Equal((Hashed, null), (Find(Open()), Find(Open(), "two\nlines")));
    }

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(false, -123, false)]
    [InlineData(true, 0, true)]
    [InlineData(true, -123, false)]
    public void For_the_client_only_a_time_with_a_fraction_of_a_second_counts(bool hasCtime, int milliseconds, bool isKept)
    {
        files = hasCtime ? PortableFiles.Instance : new FilesWithoutCtime();
        Write("1", Modified.AddMilliseconds(milliseconds));
        Store(Later);
        Assert.Equal(isKept, Find(Open()) is not null);
        Write("2", Modified.AddMilliseconds(1));
        Assert.Null(Find(Open()));
    }

    [Fact]
    public void A_file_is_read_again_when_Git_says_something_else_about_it()
    {
        Store(Later);
        Assert.Null(Open().Find(Look(Open()) with { Indexed = new("file") { HasConvertedLineEnds = true } }));
    }

    [Fact]
    public void A_damaged_cache_and_that_of_another_path_are_empty()
    {
        Store(Later);
        var path = Assert.Single(Directory.GetFiles(Folder));
        var bytes = File.ReadAllBytes(path);
        Store(Later, Other);
        File.WriteAllBytes(Directory.GetFiles(Folder).Single(other => other != path), bytes);
        Assert.Null(Find(Open(Other)));

        bytes[bytes.AsSpan().IndexOf("hash"u8)]++;
        Assert.All([bytes, bytes[..5], []], damaged =>
        {
            File.WriteAllBytes(path, damaged);
            Assert.Null(Find(Open()));
        });
    }

    [Fact]
    public void A_cache_that_others_can_open_is_not_used_and_one_that_cannot_be_written_is_no_error()
    {
        Store(Later);
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherWrite);
        Assert.Null(Find(Open()));

        Directory.Delete(Folder, recursive: true);
        File.WriteAllText(Folder, "");
        Store(Later);
        Assert.Null(Find(Open()));
    }

    [Fact]
    public void The_oldest_files_give_way_when_the_cache_is_full()
    {
        Store(Later, Other);
        var old = Assert.Single(Directory.GetFiles(Folder));
        using (var file = File.OpenHandle(old, access: FileAccess.Write))
            RandomAccess.SetLength(file, 64 << 20);
        File.SetLastWriteTimeUtc(old, Modified);
        Store(Later);
        Assert.Equal((false, Hashed), (File.Exists(old), Find(Open())));
    }

    public void Dispose() => work.Dispose();

    private void Write(string text, DateTime modified, string name = "file")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(work[name])!);
        File.WriteAllText(work[name], text);
        File.SetLastWriteTimeUtc(work[name], modified);
    }

    private void ReplaceSite()
    {
        Directory.Move(work["site"], work["former"]);
        Directory.Move(work["next"], work["site"]);
    }

    private HashCacheFile? FileOf(string? top) =>
        HashCacheFile.For(new Dictionary<string, string> { ["XDG_CACHE_HOME"] = work["cache"] }, top ?? work.Path);

    private HashCache Open(string? top = null) => new(FileOf(top), files, Later);

    private ContextFile Look(HashCache cache, string name = "file") => new(work[name], name, cache.FindStatus(work[name])!, null);

    private FileEntry? Find(HashCache cache, string name = "file") => cache.Find(Look(cache, name));

    private void Store(DateTimeOffset began, string? top = null)
    {
        var cache = new HashCache(FileOf(top), files, began);
        cache.Add(Look(cache), Hashed);
        cache.Save();
    }

    /// <summary>The status of files as on Windows.</summary>
    private sealed class FilesWithoutCtime : ILocalFiles
    {
        public LocalFile? Find(string path) => PortableFiles.Instance.Find(path);

        public IEnumerable<(string Path, LocalFile Status)>? ListVersions(IReadOnlyList<string> paths) => null;

        public IEnumerable<string> ListNames(string directory) => throw new NotSupportedException();

        public TarEntry Describe(string path, string name) => throw new NotSupportedException();

        public (uint Uid, uint Gid) FindOwner(string path) => throw new NotSupportedException();

        public Stream OpenRead(string path) => throw new NotSupportedException();

        public void Pack(Stream to, string path, string name, CancellationToken stop) => throw new NotSupportedException();

        public void Unpack(TarScanner archive, string directory, string? topName, CancellationToken stop) =>
            throw new NotSupportedException();

        public void SyncDirectory(string path) => throw new NotSupportedException();
    }
}
