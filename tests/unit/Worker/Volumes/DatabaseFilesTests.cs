using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Worker.Volumes;

public sealed class DatabaseFilesTests
{
    [Theory]
    [InlineData("PG_VERSION", true)]
    [InlineData("18/docker/PG_VERSION", true)]
    [InlineData("mysql/ibdata1", true)]
    [InlineData("Thumbs.db", false)]
    [InlineData("2026/01/archive/PG_VERSION", false)]
    public void A_volume_has_a_database_if_its_directory_is_near_the_top(string file, bool isFound)
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.GetDirectoryName(folder.At($"volume/{file}"))!);
        File.WriteAllText(folder.At($"volume/{file}"), "");
        Assert.Equal(isFound, DatabaseFiles.AreIn(folder.At("volume")));

        Directory.CreateDirectory(folder.At("other"));
        Directory.CreateSymbolicLink(folder.At("other/link"), folder.At("volume"));
        Assert.False(DatabaseFiles.AreIn(folder.At("other")));
    }
}
