using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Archives;
using static Orchestrator.Tests.Support.TestImages;

namespace Orchestrator.Tests.Unit.Worker.Images.ProjectFiles;

public sealed class FileImageTests
{
    public FileImageTests() => LayerOwners.SkipWithoutRoot();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(5 << 20)]
    public async Task An_upload_on_a_base_has_the_other_files_of_that_base_and_leaves_it_as_it_is(int size)
    {
        using var scene = await FileImageScene.OpenAsync();
        var kept = new string('k', size);
        var first = await UploadAsync(scene, new(), TextFile("files/a", "1"), TextFile("files/b", "1"), TextFile("files/kept", kept));
        var second = await UploadAsync(scene, new() { Base = first, Deleted = ["a"] }, TextFile("files/b", "2"));
        Assert.Equal(["b=2", $"kept={kept}"], await scene.ListAsync(second));
        Assert.Equal(["a=1", "b=1", $"kept={kept}"], await scene.ListAsync(first));
        Assert.Equal(["b=2", $"kept={kept}"], await scene.ListCopyAsync(second));
    }

    [Fact]
    public async Task Only_a_mount_unpacks_the_files()
    {
        using var scene = await FileImageScene.OpenAsync();
        var image = await UploadAsync(scene, new(), TextFile("files/a", "1"), TextFile("files/manifest.json", "{}"));
        Assert.Equal(["a=1", "manifest.json={}"], await scene.ListCopyAsync(image));
        Assert.Empty(Directory.GetDirectories($"{scene.Root}/layers"));
        Assert.Equal(["a=1", "manifest.json={}"], await scene.ListAsync(image));
    }

    [Fact]
    public async Task A_long_list_of_files_is_found_behind_a_file_that_looks_like_its_header()
    {
        using var scene = await FileImageScene.OpenAsync();
        var names = Enumerable.Range(1000, 1000).Select(number => $"{number}").ToList();
        var image = await UploadAsync(scene, new(), [.. names.Select(name => TextFile($"files/{name}", "manifest.json\0"))]);
        Assert.Equal(["", .. names], (await scene.Files.ReadManifestAsync(image, "app", Stop)).Entries.Select(entry => entry.Name));
    }

    [Fact]
    public async Task New_files_are_listed_in_order_among_those_of_the_base()
    {
        using var scene = await FileImageScene.OpenAsync();
        var first = await UploadAsync(scene, new(), TextFile("files/d", "1"), TextFile("files/b", "1"), TextFile("files/f", "1"));
        var second = await UploadAsync(scene, new() { Base = first }, TextFile("files/e", "2"), TextFile("files/a", "2"));
        Assert.Equal(["a=2", "b=1", "d=1", "e=2", "f=1"], await scene.ListAsync(second));
    }

    [Fact]
    public async Task A_restore_brings_the_files_back_without_unpacking_them()
    {
        using var scene = await FileImageScene.OpenAsync();
        using var restored = await FileImageScene.OpenAsync();
        var image = await UploadAsync(scene, new(), TextFile("files/a", "1"));
        Assert.Empty(ImageLayout.Write(scene.Store, [image], $"{scene.Root}/backup"));
        await ImageLayout.LoadAsync(restored.Store, $"{scene.Root}/backup", Stop);
        Assert.Empty(Directory.GetDirectories($"{restored.Root}/layers"));
        Assert.Equal(["a=1"], await restored.ListCopyAsync(image));
    }

    [Fact]
    public async Task Many_edits_never_write_the_large_unchanged_files_again()
    {
        using var scene = await FileImageScene.OpenAsync();
        var kept = new string('k', 5 << 20);
        var image = await UploadAsync(scene, new(), Folder("files/d"), TextFile("files/d/a", "old"), TextFile("files/kept", kept));
        image = await UploadAsync(scene, new() { Base = image }, Folder("files/d"), TextFile("files/d/a", "new"));
        for (var edit = 1; edit <= 20; edit++)
            image = await UploadAsync(scene, new() { Base = image }, TextFile("files/edited", $"{edit}"));
        Assert.Equal(["d/a=new", "edited=20", $"kept={kept}"], await scene.ListAsync(image));
        Assert.Equal(["d/a=new", "edited=20", $"kept={kept}"], await scene.ListCopyAsync(image));
        using var files = await scene.Files.OpenPackedAsync(image, "app", Stop);
        Assert.Equal(7, files.Image.Layers.Length);
        Assert.Single(new DirectoryInfo($"{scene.Root}/content/blobs/sha256").GetFiles(), blob => blob.Length > kept.Length);
    }

    [Theory]
    [InlineData(256, 1, "at most 255 bytes")]
    [InlineData(1, 0, "target of a link")]
    [InlineData(1, 4096, "target of a link")]
    public async Task A_file_that_Linux_cannot_store_is_refused_at_once(int nameLength, int targetLength, string reason)
    {
        using var scene = await FileImageScene.OpenAsync();
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => UploadAsync(scene, new(), Symlink($"files/{new string('n', nameLength)}", new('t', targetLength))));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_other_stack_reads_the_files_even_if_its_images_have_the_same_repository()
    {
        using var scene = await FileImageScene.OpenAsync();
        var image = await UploadAsync(scene, new(), TextFile("files/password", "secret"));
        await Assert.ThrowsAsync<ImageException>(() => scene.Files.OpenAsync(image, "a-pp", Stop));
        await Assert.ThrowsAsync<ImageException>(() => scene.Files.ReadManifestAsync(image, "a-pp", Stop));
    }

    [Theory]
    [InlineData("files/link/passwd", "lacks the directory of 'link/passwd'")]
    [InlineData("files/../etc/passwd", "leaves its root")]
    [InlineData("etc/passwd", "is not below files")]
    [InlineData("files/.wh.a", "reserve the names")]
    [InlineData("files/link", "has 'link' twice")]
    public async Task An_archive_that_is_no_plain_tree_is_refused(string name, string reason)
    {
        using var scene = await FileImageScene.OpenAsync();
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => UploadAsync(scene, new(), Symlink("files/link", "/etc"), TextFile(name, "")));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static Task<string> UploadAsync(FileImageScene scene, FileUpload upload, params (TarEntry, byte[])[] files) =>
        scene.Files.WriteAsync(
            new MemoryStream(Tar([BinaryFile(FileUpload.EntryName, ModelJson.Write(upload)), Folder(FileUpload.Top), .. files])), "app", Stop);
}
