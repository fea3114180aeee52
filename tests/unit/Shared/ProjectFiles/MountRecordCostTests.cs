using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shared.ProjectFiles;

public sealed class MountRecordCostTests
{
    [Fact]
    public void The_work_of_a_merge_grows_as_the_stack_does() => Growth.AssertLinear(count =>
    {
        var volumes = Enumerable.Range(0, count).Select(n => new Mount { Type = "volume", Source = $"v{n}", Target = "/data" }).ToList();
        var services = volumes.ConvertAll(volume => new ServiceMounts(volume.Source!, "image") { Mounts = [volume] });
        var stored = MountRecords.Merge([], services, volumes);
        return () => Assert.Equal(count, MountRecords.Merge(stored, services, volumes).Count);
    });
}
