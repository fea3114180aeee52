using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Dispatch;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class VolumeHolderTests
{
    [Theory]
    [InlineData("volume", true)]
    [InlineData("bind", false)]
    public void An_ended_task_holds_its_local_volumes_until_the_next_one_is_prepared(string type, bool holds)
    {
        var (db, spec) = (new DeployScene(), Scene.Spec("db"));
        var container = spec.TaskTemplate.ContainerSpec! with
        {
            Mounts = [new() { Type = type, Source = type == "bind" ? "/data" : "data", Target = "/data" }],
        };
        db.Run(spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } });
        var (old, node, isHeld) = (Assert.Single(db.Serving), new DispatchScene(db.Scene)[1], false);
        Assert.False(Holds());

        db.SetNode(1, n => n with { Availability = NodeAvailability.Pause });
        db.Report(old, TaskState.Failed);
        db.Pass(30);
        Assert.Equal(holds, Holds());

        db.SetNode(1, n => n with { Availability = NodeAvailability.Active });
        db.Pass(0);
        Assert.Equal(holds, Holds());
        db.Pass(5);
        Assert.False(Holds());

        bool Holds() => isHeld = node.Next()?.Tasks.SingleOrDefault(t => t.Task.Id == old.Id)?.HoldsVolumes ?? isHeld;
    }
}
