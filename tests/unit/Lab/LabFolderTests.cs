using Orchestrator.Cli.Commands;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Unit.Lab;

public sealed class LabFolderTests : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("orch-labs");

    public void Dispose() => root.Delete(recursive: true);

    [Theory]
    [InlineData("index.html", true)]
    [InlineData("hosts/database.yml", true)]
    [InlineData("lab.json", false)]
    [InlineData("hosts/host1/daemon.log", false)]
    public void Only_the_folder_of_a_lab_may_be_used_and_deleted(string file, bool isForeign)
    {
        var paths = new LabPaths(root.FullName, "www");
        var path = Path.Combine(paths.Folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        Assert.Equal(isForeign, Record.Exception(() => LabFolder.RefuseForeign(paths)) is CommandException);
    }
}
