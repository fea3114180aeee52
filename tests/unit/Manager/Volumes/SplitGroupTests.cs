using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The database begins to mount the volume <c>log</c>, which another service has left on node 2.</summary>
public sealed class SplitGroupTests : VolumeScene
{
    private static readonly Mount Data = new() { Type = "volume", Source = "data", Target = "/data" };
    private static readonly Mount Log = new() { Type = "volume", Source = "log", Target = "/log" };

    [Fact]
    public void Volumes_on_two_nodes_meet_on_one_of_them_if_their_target_no_longer_fits()
    {
        Begin(VolumeDataMode.Follow);
        Scene.Create(Scene.Spec("logger") with { TaskTemplate = Template(Second, Log) });
        Run();
        Update("logger", Template(Second));
        Update("db", Template(Third, Data, Log));
        Assert.Equal((Third, Third), (Volume.Move?.Target, Scene.State.Volumes["log"].Move?.Target));

        Update("db", Template(Second, Data, Log));

        Assert.Equal(Second, Volume.Move?.Target);
        FinishMove();
        Assert.Equal((Second, Second, Second), (Running.NodeId, Volume.Primary, Scene.State.Volumes["log"].Primary));
    }

    private static TaskSpec Template(NodeId node, params Mount[] mounts) => new()
    {
        ContainerSpec = new() { Image = "db:1", Mounts = mounts },
        Placement = new() { Constraints = [$"node.id=={node.Value}"] },
    };

    private void Update(string name, TaskSpec template)
    {
        var service = Scene.State.ServiceIndex.Named(name)!;
        Do(new UpdateService(service.Id, service.Version.Index, service.Spec with { TaskTemplate = template }) { At = Scene.Now });
    }
}
