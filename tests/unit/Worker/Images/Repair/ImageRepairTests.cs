using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Tests.Unit.Worker.Images.Repair;

public sealed class ImageRepairTests
{
    private static readonly Dictionary<string, Action<RepairScene>> Damages = new()
    {
        ["a truncated file"] = scene => File.WriteAllBytes(scene.PathOf("usr/bin/app"), []),
        ["a file of zeros"] = scene => File.WriteAllBytes(scene.PathOf("usr/bin/app"), new byte[scene.Program.Length]),
        ["a longer file"] = scene => File.AppendAllText(scene.PathOf("usr/bin/config"), "more"),
        ["another mode"] = scene => File.SetUnixFileMode(scene.PathOf("usr/bin/app"), UnixFileMode.UserRead),
        ["a missing link"] = scene => File.Delete(scene.PathOf("bin")),
        ["a missing directory"] = scene => FileTree.Delete(scene.PathOf("usr")),
        ["a file for a directory"] = scene =>
        {
            FileTree.Delete(scene.PathOf("usr"));
            File.WriteAllText(scene.PathOf("usr"), "");
        },
        ["no files"] = scene => FileTree.Delete(scene.PathOf("")),
        ["no layer"] = scene => FileTree.Delete(scene.Store.Content.Layers.FolderOf(scene.DiffId)),
    };

    public static MatrixTheoryData<ArchiveKind, string> Cases => new(Enum.GetValues<ArchiveKind>(), Damages.Keys);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(ArchiveKind.Split)]
    [InlineData(ArchiveKind.Plain)]
    [InlineData(ArchiveKind.Gzip)]
    public async Task The_check_of_a_sound_image_changes_nothing_and_asks_nobody(ArchiveKind kind)
    {
        await using var scene = await RepairScene.StartAsync(kind);
        var before = FileOps.Status(scene.PathOf("usr/bin/app"));

        Assert.False(await RepairAsync(scene));

        Assert.Equal(before, FileOps.Status(scene.PathOf("usr/bin/app")));
        Assert.Empty(scene.Log.Lines);
        Assert.Empty(scene.Asked);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_damaged_layer_gets_its_files_back_and_is_downloaded_only_without_an_archive(ArchiveKind kind, string damage)
    {
        await using var scene = await RepairScene.StartAsync(kind);
        scene.Sources["manager1"] = scene.Blob;
        var sound = ReadFiles(scene);
        Damages[damage](scene);

        Assert.True(await RepairAsync(scene));

        Assert.Equal(sound, ReadFiles(scene));
        Assert.Equal(kind != ArchiveKind.Split, File.Exists(scene.BlobPath));
        Assert.True(kind == ArchiveKind.Split || scene.Asked.Count == 0);
        await scene.RestartAsync();
        await RepairAsync(scene);
        Assert.Contains("has been repaired", Assert.Single(scene.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repair_leaves_the_directories_and_the_sound_files_that_containers_have_open()
    {
        await using var scene = await RepairScene.StartAsync(ArchiveKind.Gzip);
        string[] open = ["", "usr/bin", "usr/bin/config"];
        var inodes = Array.ConvertAll(open, Inode);
        Damages["a truncated file"](scene);

        await RepairAsync(scene);

        Assert.Equal(inodes, open.Select(Inode));
        ulong Inode(string file) => FileOps.Status(scene.PathOf(file))!.Value.Inode;
    }

    [Theory]
    [InlineData(ArchiveKind.Split)]
    [InlineData(ArchiveKind.Gzip)]
    public async Task The_registry_sends_the_layer_if_one_manager_has_a_damaged_copy_and_the_other_has_none(ArchiveKind kind)
    {
        await using var scene = await RepairScene.StartAsync(kind);
        (scene.Sources["manager1"], scene.Sources["v2"]) = (new byte[scene.Blob.Length], scene.Blob);
        DamageAll(scene);

        await RepairAsync(scene);

        Assert.Equal(["manager1", "manager2", "v2"], scene.Asked);
        Assert.Equal(scene.Program, await File.ReadAllBytesAsync(scene.PathOf("usr/bin/app"), Stop));
    }

    [Theory]
    [InlineData(ArchiveKind.Split)]
    [InlineData(ArchiveKind.Gzip)]
    public async Task Without_a_source_the_image_stays_as_it_is_also_after_a_restart(ArchiveKind kind)
    {
        await using var scene = await RepairScene.StartAsync(kind);
        DamageAll(scene);
        var damaged = ReadFiles(scene);

        await Assert.ThrowsAsync<ImageException>(() => RepairAsync(scene));

        scene.Store.Content.Collect();
        Assert.Single((await scene.Store.AcquireLayersAsync(scene.Repair.FindId(scene.Image)!, "container", Stop)).LowerDirs);
        await scene.RestartAsync();
        Assert.NotNull(scene.Repair.FindId(scene.Image));
        Assert.Equal(damaged, ReadFiles(scene));
    }

    [Theory]
    [InlineData(ArchiveKind.Split)]
    [InlineData(ArchiveKind.Plain)]
    [InlineData(ArchiveKind.Gzip)]
    public async Task An_archive_that_is_loaded_again_repairs_the_layer_also_after_a_restart(ArchiveKind kind)
    {
        await using var scene = await RepairScene.StartAsync(kind);
        DamageAll(scene);
        await Assert.ThrowsAsync<ImageException>(() => RepairAsync(scene));

        await scene.LoadAsync();
        await scene.RestartAsync();
        await RepairAsync(scene);

        Assert.Equal(scene.Program, await File.ReadAllBytesAsync(scene.PathOf("usr/bin/app"), Stop));
    }

    [Fact]
    public async Task A_layer_that_could_not_be_read_for_a_while_is_sound_again_without_a_source()
    {
        await using var scene = await RepairScene.StartAsync(ArchiveKind.Split);
        File.Move(scene.PathOf("usr/bin/app"), scene.PathOf("away"));
        await Assert.ThrowsAsync<ImageException>(() => RepairAsync(scene));
        Assert.False(scene.Store.Content.Blobs.Has(scene.DiffId));
        File.Move(scene.PathOf("away"), scene.PathOf("usr/bin/app"));

        await RepairAsync(scene);

        Assert.True(scene.Store.Content.Blobs.Has(scene.DiffId));
    }

    private static Task<bool> RepairAsync(RepairScene scene) => scene.Repair.RunAsync(scene.Image, RegistryAuth.Anonymous, Stop);

    private static void DamageAll(RepairScene scene)
    {
        Damages["a truncated file"](scene);
        if (File.Exists(scene.BlobPath))
            File.WriteAllBytes(scene.BlobPath, scene.Blob[..(scene.Blob.Length / 2)]);
    }

    /// <summary>All files with their attributes. An implied directory and a whiteout have the time of their unpacking.</summary>
    private static byte[] ReadFiles(RepairScene scene)
    {
        using var tar = new MemoryStream();
        LayerTar.Write(scene.PathOf("").TrimEnd('/'), tar, Stop, skip: name => name == "gone", adapt: WithoutTime);
        return tar.ToArray();

        static TarEntry WithoutTime(TarEntry entry) =>
            entry.Name == "usr/bin/" ? entry with { ModifiedSeconds = 0, ModifiedNanoseconds = 0 } : entry;
    }
}
