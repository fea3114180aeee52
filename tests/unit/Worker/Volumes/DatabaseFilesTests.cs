using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Volumes;

public sealed class DatabaseFilesTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("database").FullName;

    [Theory]
    [InlineData("PG_VERSION", true)]
    [InlineData("18/docker/PG_VERSION", true)]
    [InlineData("mysql/ibdata1", true)]
    [InlineData("Thumbs.db", false)]
    [InlineData("2026/01/archive/PG_VERSION", false)]
    public void A_volume_has_a_database_if_its_directory_is_near_the_top(string file, bool isFound)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{root}/volume/{file}")!);
        File.WriteAllText($"{root}/volume/{file}", "");
        Assert.Equal(isFound, DatabaseFiles.AreIn($"{root}/volume"));

        Directory.CreateDirectory($"{root}/other");
        Directory.CreateSymbolicLink($"{root}/other/link", $"{root}/volume");
        Assert.False(DatabaseFiles.AreIn($"{root}/other"));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);
}
