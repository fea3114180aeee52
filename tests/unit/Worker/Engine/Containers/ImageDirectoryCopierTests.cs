using Orchestrator.Linux;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class ImageDirectoryCopierTests
{
    [Fact]
    public void A_volume_gets_files_whose_names_are_not_UTF_8()
    {
        var root = Directory.CreateTempSubdirectory("orch-content-").FullName;
        try
        {
            var (lower, into) = (Directory.CreateDirectory($"{root}/lower/data").FullName,
                Directory.CreateDirectory($"{root}/into").FullName);
            var name = FileNames.Read([(byte)'s', 0xfc, 0xdf]); // "süß" in Latin-1
            using (var folder = FileOps.OpenDirectory(lower))
            using (var file = new FileStream(FileOps.CreateFile(folder, name, 0x180), FileAccess.Write, 0))
                file.Write("x"u8);
            Assert.True(ImageDirectoryCopier.CopyTo([$"{root}/lower"], "/data", into));
            Assert.Equal([name], FileTree.Names(into));
            using var copy = new StreamReader(FileOps.OpenForReading($"{into}/{name}"));
            Assert.Equal("x", copy.ReadToEnd());
        }
        finally
        {
            FileTree.Delete(root);
        }
    }
}
