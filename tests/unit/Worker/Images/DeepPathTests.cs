using System.Text;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Tests.Unit.Worker.Images;

/// <summary>The kernel refuses paths above 4 KiB, but a container can make them by steps.</summary>
public sealed class DeepPathTests : IDisposable
{
    private static readonly string folder = string.Join('/', Enumerable.Range(0, 60).Select(i => $"{i:00}-" + new string('x', 100)));

    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    [Fact]
    public void A_layer_with_deep_files_is_unpacked_read_copied_and_written_again()
    {
        LayerOwners.SkipWithoutRoot();
        var (first, second) = (New("first"), New("second"));
        Unpack(first, to =>
        {
            var tar = new TarComposer(to);
            tar.Write(Entry($"{folder}/deep", TarKind.Regular) with { Size = 4 }, new MemoryStream("text"u8.ToArray()));
            tar.Write(Entry($"{folder}/link", TarKind.Symlink) with { LinkName = "deep" });
            tar.Write(Entry($"{folder}/again", TarKind.HardLink) with { LinkName = $"{folder}/deep" });
            tar.Finish();
        });
        Unpack(second, to => LayerTar.Write(first, to, default));

        foreach (var top in new[] { first, second })
        {
            var view = new LayeredView([top]);
            Assert.Equal("text", Read(view.Find($"/{folder}/link")!.HostPath));
            Assert.Equal(2u, view.Find($"/{folder}/deep")!.Status.Links);
        }

        var copy = new CopyArguments
        {
            Keyword = "COPY", Sources = [new(new([first]), "/")], Destination = "/to/", WorkingDir = "/", Now = 0,
        };
        Unpack(New("third"), to => CopyLayer.Write(CopySelection.Build(new([]), copy), to, default));
        Assert.Equal("text", Read($"{root}/third/to/{folder}/deep"));
        Assert.Null(FileOps.Status($"{root}/third/to/{folder}/none/at/all"));
    }

    public void Dispose() => FileTree.Delete(root);

    private string New(string name) => Directory.CreateDirectory(Path.Combine(root, name)).FullName;

    private static TarEntry Entry(string name, TarKind kind) => new() { Name = name, Kind = kind, Mode = 0x1a4 };

    private static void Unpack(string into, Action<Stream> write)
    {
        using var tar = new MemoryStream();
        write(tar);
        tar.Position = 0;
        using var unpacker = new LayerUnpacker(into, WhiteoutMode.Convert);
        unpacker.Unpack(new(tar), default);
    }

    private static string Read(string path)
    {
        using var text = new StreamReader(FileOps.OpenForReading(path), Encoding.UTF8);
        return text.ReadToEnd();
    }
}
