using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class AtomicFileTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("orch-whole-");

    public void Dispose() => folder.Delete(recursive: true);

    private string At(string name) => Path.Combine(folder.FullName, name);

    [Fact]
    public void The_new_content_takes_the_place_of_the_old_with_the_permissions_asked_for()
    {
        File.WriteAllText(At("f"), "an older and longer text");
        File.WriteAllText(At("f.new"), "left by a crash, readable by everybody");
        AtomicFile.Replace(At("f"), "new"u8, AtomicFile.OwnerOnly);
        Assert.Equal(("new", AtomicFile.OwnerOnly), (File.ReadAllText(At("f")), File.GetUnixFileMode(At("f"))));
        Assert.Equal(["f"], folder.GetFiles().Select(f => f.Name));
    }

    [Fact]
    public void A_failure_leaves_the_old_content_and_nothing_else()
    {
        Directory.CreateDirectory(At("d"));
        File.WriteAllText(At("d/inside"), "");
        Assert.ThrowsAny<IOException>(() => AtomicFile.ReplaceUnsynced(At("d"), "new"u8)); // a directory cannot be replaced by a file
        Assert.Equal(["d"], folder.GetFileSystemInfos().Select(f => f.Name));
    }
}
