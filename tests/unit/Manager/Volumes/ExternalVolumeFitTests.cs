using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>Node 1 has the volume <c>share</c> with driver options, and node 2 joins later.</summary>
public sealed class ExternalVolumeFitTests
{
    private static readonly NodeVolumes Device = new() { Devices = ["share"] };

    private static readonly ServiceSpec Global =
        PlacementScene.Mounting(Scene.Spec("web"), "share") with { Mode = new() { Global = new() } };

    private readonly PlacementScene cluster = new(1);

    public ExternalVolumeFitTests() => Describe(1, node => node with { Volumes = Device });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_that_joins_gets_no_task_until_it_has_the_volume(bool isGlobal)
    {
        cluster.Run(isGlobal ? Global : PlacementScene.Placed(Global with { Mode = Scene.Spec("web", 2).Mode }, new() { MaxReplicas = 1 }));
        cluster.Join(2);
        cluster.Pass(10);
        Assert.Equal([1, 0], cluster.Spread());
        Assert.Contains(
            "missing external volume on 1 node: run \"orch volume create --opt … share\" there",
            cluster.Scene.Tasks.Single(task => task.IsLive && !task.IsServing).Status.Err, StringComparison.Ordinal);

        Describe(2, node => node with { Volumes = Device });
        Assert.Equal([1, 1], cluster.Spread());
    }

    [Theory]
    [InlineData("data: local")]
    [InlineData("a stack's volume")]
    [InlineData("a folder of that name")]
    [InlineData("a constraint against the device")]
    public void A_task_still_runs_without_the_device_with(string reason)
    {
        cluster.Join(2);
        Describe(2, node => reason switch
        {
            "a folder of that name" => node with { Volumes = new() { Plain = [new() { Name = "share" }] } },
            _ => node,
        });

        cluster.Run(reason switch
        {
            "data: local" => PlacementScene.Mounting(Global, "share", "volume", (VolumeLabels.Data, "local")),
            "a stack's volume" => PlacementScene.Mounting(Global, "share", "volume", (StackSpec.NamespaceLabel, "app")),
            "a constraint against the device" => PlacementScene.Placed(Global, new() { Constraints = ["node.id!=node-1"] }),
            _ => Global,
        });

        Assert.Equal(1, cluster.Spread()[1]);
    }

    [Fact]
    public void A_volume_with_a_record_moves_although_another_node_has_a_device_of_its_name()
    {
        cluster.Join(2, 3);
        Describe(2, node => node with { Volumes = new() { Plain = [new() { Name = "share", HasFiles = true }] } });
        cluster.Run(PlacementScene.Mounting(Scene.Spec("web"), "share"));

        Assert.Null(cluster.Do(new MoveVolume("share", PlacementScene.Id(3), 0) { At = cluster.Scene.Now }));
        cluster.Pass(20);

        Assert.Equal([0, 0, 1], cluster.Spread());
    }

    private void Describe(int node, Func<NodeDescription, NodeDescription> change)
    {
        var description = change(Scene.NodeOf(node).Description!);
        Assert.Null(cluster.Do(new RegisterNode(PlacementScene.Id(node), description, "") { At = cluster.Scene.Now }));
        cluster.Pass(10);
    }
}
