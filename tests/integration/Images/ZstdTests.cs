using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Registries;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>Archives and layers that <c>zstd</c> and <c>skopeo</c> compressed.</summary>
public sealed class ZstdTests
{
    [Theory]
    [InlineData("docker-archive", "")] // this format has no compressed layers
    [InlineData("oci-archive", "--dest-compress-format zstd")]
    public async Task An_archive_and_its_layers_are_taken(string kind, string compression)
    {
        using var store = await StoreFixture.StartAsync();
        using var folder = new ScratchFolder();
        await File.WriteAllBytesAsync(folder.At("in.tar"), TestImages.Busybox());
        StoreFixture.Shell($"cd {folder.Path} && skopeo copy --insecure-policy {compression} docker-archive:in.tar {kind}:out.tar:zipped/busybox:1 && zstd -q out.tar");
        var id = await store.LoadAsync(await File.ReadAllBytesAsync(folder.At("out.tar.zst")));
        Assert.StartsWith("BusyBox", await store.InOverlayAsync(id, "chroot $M /bin/busybox | head -1"));

        await using (var saved = new FileStream(folder.At("saved.tar"), FileMode.Create, FileAccess.Write))
            await store.Store.SaveAsync([id], saved, default);
        StoreFixture.Shell($"skopeo inspect --config docker-archive:{folder.At("saved.tar")} | grep -q amd64");
    }

    [Fact]
    public async Task A_layer_among_gzip_ones_keeps_its_kind()
    {
        using var store = await StoreFixture.StartAsync();
        using var folder = new ScratchFolder();
        var archive = TestImages.Archive("mixed:1", new(), [TestImages.TextFile("one", "1")], [TestImages.TextFile("two", "2")]);
        await File.WriteAllBytesAsync(folder.At("in.tar"), archive);
        StoreFixture.Shell($"cd {folder.Path} && tar xf in.tar && cat layer0/layer.tar | gzip > l && mv l layer0/layer.tar && zstd -q < layer1/layer.tar > l && mv l layer1/layer.tar && tar cf out.tar layer0 layer1 *.json");
        await store.LoadAsync(await File.ReadAllBytesAsync(folder.At("out.tar")));
        Assert.Equal("12", await store.InOverlayAsync("mixed:1", "cat $M/one $M/two"));
        Assert.Equal(
            "gzip\nzstd\n", StoreFixture.Shell($"cd {store.Root}/content/blobs/sha256 && grep -ohE 'gzip|zstd' $(grep -l '\"layers\"' *)"));
    }

    [Theory]
    [InlineData("zstd")]
    [InlineData("zstd:chunked")]
    public async Task A_registrys_image_is_pulled_and_pushed_as_it_came(string format)
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        await File.WriteAllBytesAsync(Path.Combine(store.Root, "in.tar"), TestImages.Busybox());
        StoreFixture.Shell($"skopeo copy --insecure-policy --format oci --dest-compress-format {format} --dest-tls-verify=false docker-archive:{store.Root}/in.tar docker://{registry.Address}/box:1");
        var id = await store.Store.Registries.PullAsync($"{registry.Address}/box:1", new(), store, default);
        Assert.StartsWith("BusyBox", await store.InOverlayAsync(id, "chroot $M /bin/busybox | head -1"));

        await store.Store.TagAsync(id, $"{registry.Address}/other:1", default);
        await store.Store.Registries.PushAsync($"{registry.Address}/other", "1", new(), store, default);
        var digests = (await store.Store.InspectAsync(id, default)).RepoDigests.Select(d => d.Split('@')[1]);
        Assert.Single(digests.Distinct());
    }

    [Fact]
    public async Task Root_file_systems_build_contexts_and_what_ADD_unpacks_are_taken()
    {
        using var store = await StoreFixture.StartAsync();
        var tree = Compressed(TestImages.Tar([TestImages.TextFile("in/side", "packed")]));
        var imported = await store.Store.ImportAsync(new MemoryStream(tree), "imported:1", () => new(), null, default);
        Assert.Equal("packed", await store.InOverlayAsync(imported, "cat $M/in/side"));

        var context = Compressed(
            TestImages.Tar([TestImages.TextFile("Dockerfile", "FROM imported:1\nADD tree.tar.zst /added\n"),
                TestImages.BinaryFile("tree.tar.zst", tree)]));
        var built = await store.Builds.BuildAsync(new() { Context = new MemoryStream(context) }, new ChrootRunner(), store, default);
        Assert.Equal("packed", await store.InOverlayAsync(built, "cat $M/added/in/side"));
    }

    [Fact]
    public async Task Frames_in_a_row_are_one_stream()
    {
        using var store = await StoreFixture.StartAsync();
        var archive = TestImages.Busybox();
        byte[] skippable = [0x50, 0x2a, 0x4d, 0x18, 3, 0, 0, 0, 1, 2, 3];
        await store.LoadAsync([.. Compressed(archive[..700_001]), .. skippable, .. Compressed(archive[700_001..]), .. skippable]);
    }

    [Fact]
    public async Task What_is_cut_off_or_damaged_is_refused_with_a_message_and_leaves_nothing()
    {
        using var store = await StoreFixture.StartAsync();
        var complete = Compressed(TestImages.Busybox());
        foreach (var length in (int[])[4, 5, 20, complete.Length / 2, complete.Length - 5, complete.Length - 1])
            await RefusedAsync(complete[..length], "the archive is damaged: its zstd stream is truncated");
        foreach (var at in (int[])[4, complete.Length / 2, complete.Length - 1])
        {
            var bad = (byte[])complete.Clone();
            bad[at] ^= 0xff;
            await RefusedAsync(bad, "the archive is damaged: its zstd stream cannot be read: ");
        }
        Assert.Empty(store.Files("content/blobs/sha256"));
        Assert.Empty(store.Files("content/ingest"));
        Assert.Equal(["holders.log"], store.Files("layers"));

        async Task RefusedAsync(byte[] archive, string why)
        {
            var refusal = await Assert.ThrowsAsync<ImageException>(() => store.LoadAsync(archive));
            Assert.StartsWith(why, refusal.Message);
            Assert.Equal(ImageFault.BadContent, refusal.Fault);
        }
    }

    private static byte[] Compressed(byte[] content)
    {
        using var folder = new ScratchFolder();
        File.WriteAllBytes(folder.At("plain"), content);
        StoreFixture.Shell($"zstd -q {folder.At("plain")}");
        return File.ReadAllBytes(folder.At("plain.zst"));
    }
}
