using Orchestrator.Worker;

namespace Orchestrator.Tests.Unit.Worker;

public sealed class EngineIdTests : IDisposable
{
    private readonly DirectoryInfo here = Directory.CreateTempSubdirectory("orch-id-");
    private readonly DirectoryInfo there = Directory.CreateTempSubdirectory("orch-id-");

    [Fact]
    public void Each_data_root_has_its_own_and_keeps_it()
    {
        var id = EngineId.LoadOrCreate(here.FullName);
        Assert.Equal(id, EngineId.LoadOrCreate(here.FullName));
        Assert.NotEqual(id, EngineId.LoadOrCreate(there.FullName));
    }

    [Fact]
    public void The_id_of_an_older_Docker_is_kept()
    {
        File.WriteAllText(Path.Combine(here.FullName, "engine-id"), "ABCD:EFGH:2345\n");
        Assert.Equal("ABCD:EFGH:2345", EngineId.LoadOrCreate(here.FullName));
    }

    [Fact]
    public void A_file_that_holds_none_is_replaced()
    {
        File.WriteAllText(Path.Combine(here.FullName, "engine-id"), "\0\0\0");
        var id = EngineId.LoadOrCreate(here.FullName);
        Assert.True(Guid.TryParse(id, out _));
        Assert.Equal(id, EngineId.LoadOrCreate(here.FullName));
    }

    public void Dispose()
    {
        here.Delete(recursive: true);
        there.Delete(recursive: true);
    }
}
