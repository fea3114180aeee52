using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Volumes;

/// <summary>The record is of epoch 3, and another node is its primary.</summary>
public sealed class ConfirmationPlanTests
{
    private static readonly NodeId Me = new("me");
    private static readonly NodeId Primary = new("primary");
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly RedundantCopy Source = new("data.moved-2", 2, Primary);

    private static readonly OwnedVolume Stored =
        new() { Name = "data", Id = "id", Epoch = 3, Primary = Primary, Origin = new() { Kind = VolumeOriginKind.Move } };

    private static readonly VolumePeerRequest Active =
        new("data", "id", 3) { Ancestors = [new(2, 7, Now)], LastSent = new VolumeAncestor(3, 5, Now) };

    [Fact]
    public void A_kept_copy_is_covered_by_active_data_of_the_present_epoch_that_descends_from_it()
    {
        Assert.True(IsCovered(Source, Active));
        Assert.False(IsCovered(Source with { Epoch = 1 }, Active));
        Assert.False(IsCovered(Source, Active with { Epoch = 2 }));
        Assert.False(IsCovered(Source, active: null));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public void A_replica_is_covered_only_by_data_that_has_sent_it(ulong sequence, bool isCovered)
    {
        var replica = new RedundantCopy("data@replica", 3, Primary) { Mark = new("id", 3, sequence, CopyKind.Snapshot, Now) };
        Assert.Equal(isCovered, IsCovered(replica, Active));
    }

    [Fact]
    public void A_replica_of_replaced_data_is_covered_only_by_the_kept_copy_of_that_data()
    {
        var replica = new RedundantCopy("data@replica", 2, Primary) { KeptAs = "data.diverged-2" };
        Assert.True(IsCovered(replica, active: null, "data.diverged-2"));
        Assert.False(IsCovered(replica, Active, "data.diverged-1"));
    }

    [Fact]
    public void A_node_without_data_is_not_taken_for_an_older_release()
    {
        var role = new VolumeRole(Me, new() { Volume = Stored });
        Assert.False(ConfirmationPlan.IsCovered(role, Source, Sent(new(null) { Held = new("id") }).Held));
        Assert.True(ConfirmationPlan.IsCovered(role, Source, Sent(new(null)).Held));

        static VolumePeerReply Sent(VolumePeerReply reply) => VolumeAgentJson.Read<VolumePeerReply>(VolumeAgentJson.Write(reply));
    }

    private static bool IsCovered(RedundantCopy copy, VolumePeerRequest? active, params string[] kept) =>
        ConfirmationPlan.IsCovered(new(Me, new() { Volume = Stored }), copy, new("id") { Active = active, Kept = kept });
}
