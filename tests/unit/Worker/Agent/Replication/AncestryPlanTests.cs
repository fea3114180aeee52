using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Replication;

public sealed class AncestryPlanTests
{
    private static readonly NodeId Standby = new("standby"), Other = new("other");

    [Theory]
    [InlineData(5, 50, true)]
    [InlineData(4, 40, true)]
    [InlineData(6, 60, false)]
    [InlineData(6, 40, false)]
    [InlineData(5, 60, false)]
    public void A_replica_is_replaced_up_to_the_last_copy_that_its_own_node_was_sent(ulong sequence, int second, bool isReplaced) =>
        Assert.Equal(isReplaced, Supersedes(AncestryPlan.WithSent([Sent(Standby, 5, 50)], Sent(Other, 1002, 900)), Mark(sequence, second)));

    [Fact]
    public void A_disk_from_before_the_first_copy_replaces_no_replica() => Assert.False(Supersedes([], Mark(1, 10)));

    [Fact]
    public void A_clock_that_is_set_back_makes_no_second_history() =>
        Assert.True(Supersedes(AncestryPlan.WithSent([Sent(Standby, 5, 50)], Sent(Standby, 6, 10)), Mark(5, 50)));

    [Fact]
    public void An_upgraded_primary_replaces_only_the_copies_that_it_may_have_sent_before()
    {
        Assert.True(Supersedes([], Mark(7, 70), unrecorded: 1001));
        Assert.False(Supersedes([], Mark(1002, 80), unrecorded: 1001));
    }

    [Fact]
    public void A_primary_without_a_proof_replaces_no_replica() =>
        Assert.False(AncestryPlan.Supersedes(new("data", "id", 1), Standby, Mark(7, 70)));

    [Fact]
    public void The_bound_for_a_standby_that_was_away_outlasts_later_epochs()
    {
        var second = AncestryPlan.AncestorsAfter([Sent(Standby, 5, 50)], Mark(1002, 900));
        var third = AncestryPlan.AncestorsAfter(second, Mark(1, 950) with { Epoch = 2 });
        var request = new VolumePeerRequest("data", "id", 3) { Ancestors = third };

        Assert.True(AncestryPlan.Supersedes(request, Standby, Mark(5, 50)));
        Assert.False(AncestryPlan.Supersedes(request, Standby, Mark(6, 60)));
        Assert.True(AncestryPlan.Supersedes(request, Other, Mark(6, 60)));
    }

    [Theory]
    [InlineData(2, 5, false)]
    [InlineData(2, 6, true)]
    [InlineData(1, 40, false)]
    [InlineData(1, 41, true)]
    public void A_copy_is_newer_if_the_data_has_neither_sent_it_nor_descends_from_it(ulong epoch, ulong sequence, bool isNewer)
    {
        var owner = new VolumeOwner("id", 2) { Ancestors = [new(1, 40, At(1))], Sent = [Sent(Standby, 5, 50) with { Epoch = 2 }] };
        Assert.Equal(isNewer, HasNewer(owner, new() { Node = Standby, Epoch = epoch, Sequence = sequence }));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Data_that_was_claimed_again_is_not_expected_to_know_its_copies(bool isReclaimed, bool isNewer) =>
        Assert.Equal(isNewer, HasNewer(new("id", 2) { IsReclaimed = isReclaimed }, new() { Node = Standby, Epoch = 2, Sequence = 9 }));

    [Theory]
    [InlineData(true, 6, true)]
    [InlineData(true, 5, false)]
    [InlineData(false, 6, false)]
    public void A_standby_refuses_for_the_sake_of_a_later_copy_only_a_primary_that_gives_way(bool givesWay, ulong sequence, bool refuses)
    {
        var request = new VolumePeerRequest("data", "id", 1) { LastSent = Sent(Standby, 5, 50), GivesWay = givesWay };
        Assert.Equal(refuses, AncestryPlan.FindRefusing(request, Standby, Mark(sequence, 60)) is not null);
    }

    private static bool HasNewer(VolumeOwner owner, StandbyStatus copy)
    {
        var record = new OwnedVolume
        {
            Name = "data", Id = "id", Epoch = 2, Primary = Other, Origin = new() { Kind = VolumeOriginKind.Failover }, Standbys = [Standby],
            Status = new() { Standbys = [copy] },
        };
        return AncestryPlan.FindNewer(new(Other, new() { Volume = record }), owner, new(), []).Count > 0;
    }

    private static bool Supersedes(IReadOnlyList<VolumeAncestor> sent, CopyMark received, ulong unrecorded = 0) => AncestryPlan.Supersedes(
        new("data", "id", 1) { LastSent = AncestryPlan.LastSent(sent, new(1, unrecorded, At(800)), Standby) }, Standby, received);

    private static VolumeAncestor Sent(NodeId node, ulong sequence, int second) => new(1, sequence, At(second)) { Node = node };

    private static CopyMark Mark(ulong sequence, int second) => new("id", 1, sequence, CopyKind.Snapshot, At(second));

    private static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);
}
