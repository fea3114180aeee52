using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Files;

public sealed class VolumeContentTests : IDisposable
{
    private readonly string host = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    public VolumeContentTests()
    {
        Directory.CreateDirectory(Volume);
        File.WriteAllText(Path.Combine(host, "secret"), "of the host");
        File.CreateSymbolicLink(Path.Combine(Volume, "up"), "..");
        File.CreateSymbolicLink(Path.Combine(Volume, "absolute"), host);
    }

    private string Volume => Path.Combine(host, "volume");

    [Theory]
    [InlineData("/../secret")]
    [InlineData("/up/secret")]
    [InlineData("/absolute/secret")]
    public void No_path_reads_a_file_outside_the_volume(string path) =>
        Assert.Equal(VolumeFault.NotFound, Assert.Throws<VolumeException>(() => Use(content => content.Stat(path))).Fault);

    [Theory]
    [InlineData("/..", "new")]
    [InlineData("/up", "new")]
    [InlineData("/absolute", "new")]
    [InlineData("/", "up/new")]
    public void No_path_writes_a_file_outside_the_volume(string path, string name)
    {
        Extract(path, new TarEntry { Name = name, Kind = TarKind.Regular });
        Assert.Equal(["secret", "volume"], FileTree.Names(host).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Files_come_back_with_their_modes_and_links_and_belong_to_the_owner_of_their_directory()
    {
        Extract(
            "/a/b", new TarEntry { Name = "run", Kind = TarKind.Regular, Mode = 0x1e8, Uid = 4711 },
            new TarEntry { Name = "link", Kind = TarKind.Symlink, LinkName = "run" });
        using var archive = new MemoryStream();
        Use(content => content.Read("/a/b", _ => archive, CancellationToken.None));
        archive.Position = 0;
        var tar = new TarScanner(archive);
        var (top, link, run) = (tar.Next()!, tar.Next()!, tar.Next()!);
        Assert.Equal(("b/", "run", 0x1e8u, top.Uid), (top.Name, link.LinkName, run.Mode, run.Uid));
    }

    [Fact]
    public void A_device_is_refused() => Assert.Throws<InvalidContainerException>(
        () => Extract("/", new TarEntry { Name = "null", Kind = TarKind.Character, DeviceMajor = 1, DeviceMinor = 3 }));

    public void Dispose() => Directory.Delete(host, recursive: true);

    private void Extract(string path, params TarEntry[] entries)
    {
        using var archive = new MemoryStream();
        var tar = new TarComposer(archive);
        foreach (var entry in entries)
            tar.Write(entry, Stream.Null);
        tar.Finish();
        archive.Position = 0;
        Use(content => content.Extract(path, new(), archive, CancellationToken.None));
    }

    private void Use(Action<VolumeContent> act)
    {
        using var root = FileOps.OpenDirectory(Volume);
        act(new VolumeContent("data", root));
    }
}
