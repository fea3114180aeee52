using System.Security.Cryptography;
using Orchestrator.Files.Archives;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;
using static Orchestrator.Tests.Support.TestImages;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class TarSplitTests : IDisposable
{
    private static readonly (TarEntry Entry, byte[] Content) Program =
        BinaryFile("usr/bin/app", RandomNumberGenerator.GetBytes((LayerStore.MinSplitBytes * 3) + 7), "4755");

    /// <summary>Enough entries for several frames.</summary>
    private static readonly (TarEntry Entry, byte[] Content)[] Entries =
    [
        Folder("usr"), Program, TextFile("empty", ""), TextFile(".wh.gone", "a whiteout with content"),
        Symlink("bin", "/usr/bin"), TextFile("./bin/through-a-link", "text"), TextFile($"usr/{new string('n', 200)}/ä", "a long name"),
        (new() { Name = "second", Kind = TarKind.HardLink, LinkName = "usr/bin/app" }, []),
        .. Enumerable.Range(1, 300).Select(n => BinaryFile($"usr/lib/{n}", RandomNumberGenerator.GetBytes(n * 8))),
    ];

    private readonly TemporaryDirectory root = new();

    public TarSplitTests() => LayerOwners.SkipWithoutRoot();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => root.Dispose();

    [Fact]
    public async Task An_unpacked_layer_needs_no_blob_and_gives_its_tar_from_any_position()
    {
        using var store = await OpenAsync();
        var (tar, digest) = await LoadAsync(store, Entries);

        Assert.False(File.Exists(store.Content.Blobs.PathOf(digest)));
        Assert.InRange(new FileInfo($"{store.Content.Layers.FolderOf(digest)}/split").Length, 1, tar.Length / 20);
        Assert.Equal(tar, Read(store, digest));
        using var stream = store.Content.Blobs.Open(digest);
        var part = new byte[1500];
        for (var at = tar.Length; at >= 0; at -= 509)
        {
            stream.Position = at;
            var count = stream.Read(part);
            Assert.True(tar.AsSpan(at, Math.Min(part.Length, tar.Length - at)).SequenceEqual(part.AsSpan(0, count)), $"at byte {at}");
        }
    }

    [Fact]
    public async Task A_layer_whose_files_lack_some_of_its_content_keeps_its_blob()
    {
        using var store = await OpenAsync();
        var (tar, digest) = await LoadAsync(store, [TextFile("a", "first"), .. Entries, TextFile("a", "other")]);

        Assert.True(File.Exists(store.Content.Blobs.PathOf(digest)));
        Assert.False(store.Content.Layers.HasTar(digest));
        Assert.Equal(tar, Read(store, digest));
    }

    [Fact]
    public async Task A_blob_that_a_crash_has_left_beside_its_layer_is_deleted_at_the_start()
    {
        var (tar, digest) = await LoadAndCloseAsync();
        var blob = $"{root.Path}/data/content/blobs/{Digests.PathOf(digest)}";
        await File.WriteAllBytesAsync(blob, tar, Stop);

        using var store = await OpenAsync();
        Assert.Empty(store.Damaged);
        Assert.False(File.Exists(blob));
        Assert.Equal(tar, Read(store, digest));
    }

    [Fact]
    public async Task A_layer_of_a_released_version_keeps_its_blob()
    {
        var (tar, digest) = await LoadAndCloseAsync();
        await File.WriteAllBytesAsync($"{root.Path}/data/content/blobs/{Digests.PathOf(digest)}", tar, Stop);
        File.Delete($"{root.Path}/data/layers/{Digests.Hex(digest)}/split");

        using var store = await OpenAsync();
        await LoadAsync(store, Entries);
        Assert.Empty(store.Damaged);
        Assert.Equal(tar, Read(store, digest));
    }

    [Fact]
    public async Task An_archive_and_a_backup_have_the_tar_and_keep_the_digests()
    {
        using var store = await OpenAsync();
        var (tar, digest) = await LoadAsync(store, Entries);
        using var saved = new MemoryStream();
        await store.SaveAsync(["app:1"], saved, Stop);
        Assert.Empty(ImageLayout.Write(store, ["app:1"], $"{root.Path}/backup"));

        using var loaded = await OpenAsync("loaded");
        using var restored = await OpenAsync("restored");
        await loaded.LoadAsync(new MemoryStream(saved.ToArray()), new Progress<ProgressMessage>(), Stop);
        await ImageLayout.LoadAsync(restored, $"{root.Path}/backup", Stop);
        foreach (var other in new[] { loaded, restored })
        {
            Assert.Equal(store.ManifestOf("app:1")!.Digest, other.ManifestOf("app:1")!.Digest);
            Assert.False(File.Exists(other.Content.Blobs.PathOf(digest)));
            Assert.Equal(tar, Read(other, digest));
        }
    }

    [Fact]
    public async Task A_layer_stays_while_its_blob_is_pinned_and_takes_the_blob_with_it()
    {
        using var store = await OpenAsync();
        var (tar, digest) = await LoadAsync(store, Entries);
        using (var scope = store.Content.Pins.Open())
        {
            store.Content.Blobs.Put(new MemoryStream(tar), digest, scope);
            await store.RemoveAsync("app:1", new(), Stop);
            Assert.False(File.Exists(store.Content.Blobs.PathOf(digest)));
            Assert.Equal(tar, Read(store, digest));
        }

        store.Content.Collect();
        Assert.Null(store.OpenContent(digest));
    }

    [Fact]
    public async Task A_handle_of_such_a_blob_outlasts_the_layer_and_leaves_no_file()
    {
        using var store = await OpenAsync();
        var (tar, digest) = await LoadAsync(store, Entries);
        using var handle = store.Content.Blobs.OpenHandle(digest);
        await store.RemoveAsync("app:1", new(), Stop);

        var bytes = new byte[RandomAccess.GetLength(handle)];
        await RandomAccess.ReadAsync(handle, bytes, 0, Stop);
        Assert.Equal(tar, bytes);
        Assert.Empty(Directory.GetFiles($"{root.Path}/data/content/ingest"));
    }

    [Theory]
    [InlineData("diff/usr/bin/app", "its file usr/bin/app has become shorter")]
    [InlineData("split", "a frame is incomplete")]
    public async Task A_damaged_layer_is_named(string file, string reason)
    {
        using var store = await OpenAsync();
        var (_, digest) = await LoadAsync(store, Entries);
        var folder = store.Content.Layers.FolderOf(digest);
        await File.WriteAllTextAsync($"{folder}/{file}", "shorter than it was", Stop);

        Assert.Equal($"the layer in {folder} is damaged: {reason}", Assert.Throws<IOException>(() => Read(store, digest)).Message);
    }

    private static byte[] Read(ImageStore store, string digest)
    {
        using var blob = store.Content.Blobs.Open(digest);
        using var bytes = new MemoryStream();
        blob.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static async Task<(byte[] Tar, string Digest)> LoadAsync(ImageStore store, (TarEntry, byte[])[] entries)
    {
        await store.LoadAsync(new MemoryStream(Archive("app:1", new(), entries)), new Progress<ProgressMessage>(), Stop);
        var tar = Tar(entries);
        return (tar, Digests.Compute(SHA256.HashData(tar)));
    }

    private async Task<(byte[] Tar, string Digest)> LoadAndCloseAsync()
    {
        using var store = await OpenAsync();
        return await LoadAsync(store, Entries);
    }

    private Task<ImageStore> OpenAsync(string name = "data")
    {
        var options = new ImageStoreOptions { DataRoot = Directory.CreateDirectory($"{root.Path}/{name}").FullName };
        return ImageStore.OpenAsync(options, new BuildStorage(options.DataRoot, TimeProvider.System), Stop);
    }
}
