using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary><c>db</c> runs on node 1 and has its standby on node 2. <c>batch</c> is apart from it.</summary>
public sealed class StandbyAvoidanceTests
{
    private readonly PlacementScene cluster = new(3);

    public StandbyAvoidanceTests()
    {
        cluster.Run(Mounting(Scene.Spec("db"), "data", "volume", (VolumeLabels.Copies, "1")));
        Assert.Equal([Id(2)], cluster.State.Volumes["data"].Standbys);
    }

    [Fact]
    public void Neither_the_spread_nor_a_rebalancing_takes_the_standby()
    {
        cluster.Run(Batch(4));

        Assert.Equal([0, 0, 4], cluster.Spread("batch"));
        Assert.Empty(cluster.Preview().Moves);
    }

    [Fact]
    public void A_drain_moves_a_volume_to_a_fuller_node_than_the_standby()
    {
        cluster.Run(Mounting(Batch(1), "spool"));
        cluster.Join(4);
        cluster.Run(Placed(Scene.Spec("filler", 3), new() { Constraints = ["node.id==node-4"] }));

        cluster.SetNode(3, spec => spec with { Availability = NodeAvailability.Drain });
        cluster.Pass(30);

        Assert.Equal([0, 0, 0, 1], cluster.Spread("batch"));
    }

    private static ServiceSpec Batch(ulong replicas) => With(Scene.Spec("batch", replicas), task => task with
    {
        ContainerSpec = task.ContainerSpec! with { Orch = new() { Placement = new() { Apart = ["db"] } } },
    });
}
