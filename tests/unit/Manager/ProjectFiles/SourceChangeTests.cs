using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Tests.Unit.Manager.ProjectFiles;

/// <summary><c>web</c> gets another volume at its target, while <c>worker</c> goes on writing the former one.</summary>
public sealed class SourceChangeTests
{
    [Theory]
    [InlineData("rw", true)]
    [InlineData("rw ro", true)]
    [InlineData("rw ro ro", true)]
    [InlineData("ro ro", false)]
    public void Only_a_service_that_has_ever_had_write_access_may_lose_data(string modes, bool isChange)
    {
        var worker = Mounting("worker", "data", "rw");
        List<MountRecord> records = [];
        foreach (var mode in modes.Split(' '))
            records = MountRecords.Merge(records, [ServiceMounts.From(Mounting("web", "data", mode)), ServiceMounts.From(worker)], []);
        var changes = new SourceChangePlan(new Scene().State, [Mounting("web", "other", "ro"), worker]).List(records);
        Assert.Equal(isChange ? "web" : "", string.Join(' ', changes.Select(change => change.User.Service)));
    }

    private static ServiceSpec Mounting(string service, string volume, string mode) => Scene.Spec(service) with
    {
        TaskTemplate = new()
        {
            ContainerSpec = new() { Mounts = [new() { Type = "volume", Source = volume, Target = "/data", ReadOnly = mode == "ro" }] },
        },
    };
}
