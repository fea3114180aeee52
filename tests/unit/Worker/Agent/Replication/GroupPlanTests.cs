using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Replication;

public sealed class GroupPlanTests
{
    private static readonly NodeId Standby = new("standby");
    private static readonly FailoverCopy Data = new("data", 2, DateTimeOffset.UnixEpoch, IsGrouped: true);
    private static readonly FailoverCopy LaterLog = new("log", 2, DateTimeOffset.UnixEpoch.AddTicks(1), IsGrouped: true);

    [Fact]
    public void Volumes_that_a_chain_of_users_connects_go_together_to_the_nodes_that_get_them()
    {
        var groups = GroupPlan.Partition(
            [Volume("log", 1), Volume("apart", 3), Volume("data", 2), Volume("link", 1, 2) with { Standbys = [] }, Volume("unused")]);

        Assert.Equal(["data", "log"], GroupPlan.CopiedWith(groups["log"], "log", Standby, CopyKind.Snapshot));
        Assert.Equal(["log"], GroupPlan.CopiedWith(groups["log"], "log", Standby, CopyKind.PreCopy));
        Assert.Empty(GroupPlan.CopiedWith(groups["log"], "log", Standby, CopyKind.Final));
        Assert.Single(groups["apart"]);
        Assert.Single(groups["unused"]);
    }

    [Fact]
    public void A_standby_promotes_copies_only_when_it_knows_that_all_have_one_instant()
    {
        Assert.Null(GroupPlan.HoldPromotion(Volume("data"), [Data, Data with { Volume = "log" }]));
        Assert.Equal(new VolumeStep(VolumeStepKind.Wait), GroupPlan.HoldPromotion(Volume("data"), [Data, null]));
        Assert.All([LaterLog, LaterLog with { SnapshotTime = null, IsGrouped = false }], log =>
            Assert.Contains("data, log on this node differ in age", GroupPlan.HoldPromotion(Volume("data"), [Data, log])!.Error));
    }

    [Fact]
    public void Different_instants_are_promoted_for_an_operator_and_from_a_primary_that_makes_no_equal_ones()
    {
        var requested = Volume("data") with { Origin = new() { Kind = VolumeOriginKind.Failover, IsRequested = true } };
        Assert.Null(GroupPlan.HoldPromotion(requested, [Data, LaterLog]));
        Assert.Null(GroupPlan.HoldPromotion(Volume("data"), [Data with { IsGrouped = false }, LaterLog with { IsGrouped = false }]));
    }

    private static OwnedVolume Volume(string name, params int[] slots) => new()
    {
        Name = name, Id = name, Epoch = 2, Primary = new("primary"), Origin = new() { Kind = VolumeOriginKind.Failover },
        Standbys = [Standby], Users = [.. slots.Select(slot => new VolumeUser(new("service"), slot))],
    };
}
