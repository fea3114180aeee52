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
        await Index.RebuildAsync(TestContext.Current.CancellationToken);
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
        await Index.RebuildAsync(TestContext.Current.CancellationToken);
        Directory.Move(brick["_data/2026"], brick["_data/old"]);

        await Index.RebuildAsync(TestContext.Current.CancellationToken);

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

        await Index.RebuildAsync(TestContext.Current.CancellationToken);

        Assert.Equal([photo, photo], [Handle("2026/photo"), Handle("link")]);
        Assert.Equal("dog", File.ReadAllText(Handle("copy")));
    }

    [Fact]
    public async Task A_prune_frees_a_file_that_was_deleted_without_the_server_and_keeps_the_directories()
    {
        var photo = Handle("2026/photo");
        File.Delete(brick["_data/2026/photo"]);

        await Index.PruneAsync(TestContext.Current.CancellationToken);

        Assert.Null(FileOps.Status(photo));
        Assert.Equal(FileKind.Symlink, FileOps.Status(Handle("2026"))?.Kind);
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
