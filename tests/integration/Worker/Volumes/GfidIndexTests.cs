using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Tests.Integration.Worker.Volumes;

public sealed class GfidIndexTests : IAsyncLifetime
{
    private const string Attribute = "trusted.gfid";

    private readonly TemporaryDirectory brick = new();

    private GfidIndex Index => new(brick["_data"]);

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can set trusted attributes");
        Directory.CreateDirectory(brick["_data/2026"]);
        File.WriteAllText(brick["_data/2026/photo"], "cat");
        await Index.UpdateAsync(TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        brick.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_copy_without_the_index_gets_the_same_handles_also_after_a_rename()
    {
        var (folder, photo) = (Handle("2026"), Handle("2026/photo"));
        FileTree.Delete(brick[".glusterfs"]);
        await Index.UpdateAsync(TestContext.Current.CancellationToken);
        Directory.Move(brick["_data/2026"], brick["_data/old"]);

        await Index.UpdateAsync(TestContext.Current.CancellationToken);

        Assert.Equal("cat", File.ReadAllText(photo));
        Assert.EndsWith($"/{Path.GetFileName(Handle(""))}/old", FileOps.ReadLink(folder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_was_copied_with_its_id_gets_another_and_a_hard_link_keeps_it()
    {
        var photo = Handle("2026/photo");
        File.WriteAllText(brick["_data/copy"], "dog");
        ExtendedAttributes.Set(brick["_data/copy"], Attribute, ExtendedAttributes.Get(brick["_data/2026/photo"], Attribute));
        FileOps.MakeHardLink(brick["_data/2026/photo"], brick["_data/link"]);

        await Index.UpdateAsync(TestContext.Current.CancellationToken);

        Assert.Equal([photo, photo], [Handle("2026/photo"), Handle("link")]);
        Assert.Equal("dog", File.ReadAllText(Handle("copy")));
    }

    [Fact]
    public async Task An_update_frees_a_file_that_was_deleted_without_the_server_and_keeps_the_directories()
    {
        var photo = Handle("2026/photo");
        File.Delete(brick["_data/2026/photo"]);

        await Index.UpdateAsync(TestContext.Current.CancellationToken);

        Assert.Null(FileOps.Status(photo));
        Assert.Equal(FileKind.Symlink, FileOps.Status(Handle("2026"))?.Kind);
    }

    [Fact]
    public async Task A_file_that_a_copy_has_given_another_id_in_place_loses_its_former_handle()
    {
        var former = Handle("2026/photo");
        ExtendedAttributes.Set(brick["_data/2026/photo"], Attribute, Guid.NewGuid().ToByteArray());

        await Index.UpdateAsync(TestContext.Current.CancellationToken);

        Assert.Null(FileOps.Status(former));
        Assert.Equal("cat", File.ReadAllText(Handle("2026/photo")));
    }

    [Fact]
    public void A_received_copy_keeps_its_attributes_also_where_ids_are_missing_or_equal()
    {
        var id = ExtendedAttributes.Get(brick["_data/2026/photo"], Attribute);
        File.WriteAllText(brick["_data/bare"], "");
        File.WriteAllText(brick["_data/copy"], "dog");
        ExtendedAttributes.Set(brick["_data/copy"], Attribute, id);

        Index.BuildAhead(new(brick.Path), TestContext.Current.CancellationToken);

        Assert.Empty(ExtendedAttributes.List(brick["_data/bare"]));
        Assert.Equal(id, ExtendedAttributes.Get(brick["_data/copy"], Attribute));
        Assert.Equal("cat", File.ReadAllText(Handle("2026/photo")));
    }

    [Fact]
    public async Task An_index_with_a_directory_for_each_first_byte_is_replaced_and_the_ids_stay()
    {
        var photo = Handle("2026/photo");
        FileTree.Delete(brick[".glusterfs"]);
        Directory.CreateDirectory(brick[".glusterfs/ff"]);
        Directory.CreateDirectory(Path.GetDirectoryName(photo)!);
        FileOps.MakeHardLink(brick["_data/2026/photo"], photo);

        await Index.UpdateAsync(TestContext.Current.CancellationToken);

        Assert.Equal(("cat", 2u), (File.ReadAllText(photo), FileOps.Status(photo)?.Links));
        Assert.Equal(FileKind.Symlink, FileOps.Status(brick[".glusterfs/ff"])?.Kind);
    }

    [Fact]
    public async Task The_removal_leaves_the_files_and_their_other_attributes()
    {
        ExtendedAttributes.Set(brick["_data/2026/photo"], "trusted.orch.sent", "1"u8);
        ExtendedAttributes.Set(brick.Path, Attribute, new byte[16]);

        await Index.RemoveAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["_data"], FileTree.Names(brick.Path));
        Assert.Equal(["trusted.orch.sent"], ExtendedAttributes.List(brick["_data/2026/photo"]));
        Assert.Empty(ExtendedAttributes.List(brick["_data"]));
        Assert.Empty(ExtendedAttributes.List(brick.Path));
        Assert.Equal(1u, FileOps.Status(brick["_data/2026/photo"])?.Links);
    }

    private string Handle(string name)
    {
        var id = new Guid(ExtendedAttributes.Get(brick[$"_data/{name}"], Attribute), bigEndian: true).ToString();
        return brick[$".glusterfs/{id[..2]}/{id[2..4]}/{id}"];
    }
}
