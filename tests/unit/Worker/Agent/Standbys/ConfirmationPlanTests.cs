using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Standbys;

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
        var received = new RedundantCopy("data@replica", 3, Primary) { Mark = new("id", 3, sequence, CopyKind.Snapshot, Now) };
        Assert.Equal(isCovered, IsCovered(received, Active));
    }

    [Fact]
    public void A_replica_of_replaced_data_is_covered_only_by_the_kept_copy_of_that_data()
    {
        var received = new RedundantCopy("data@replica", 2, Primary) { KeptAs = "data.diverged-2" };
        Assert.True(IsCovered(received, active: null, "data.diverged-2"));
        Assert.False(IsCovered(received, Active, "data.diverged-1"));
    }

    [Fact]
    public void A_node_of_0_15_confirms_nothing_until_it_is_upgraded()
    {
        Assert.False(Judge(Source, new("id") { Active = Active })!.IsFinal);
        Assert.Null(Judge(Source, new("id") { Active = Active, ReadsFiles = true }));
    }

    [Theory]
    [InlineData(false, false, false, null, false)]
    [InlineData(false, true, false, null, false)]
    [InlineData(false, false, true, "/rows", true)]
    [InlineData(true, false, false, null, false)]
    [InlineData(true, true, true, null, false)]
    [InlineData(true, true, false, null, true)]
    public void A_copy_stays_for_good_if_bytes_differ_or_a_failover_has_written_unread_data(
        bool isEqual, bool hasChanged, bool wasRead, string? differs, bool stays)
    {
        var held = new HeldCopies("id")
        {
            Active = Active with { WasRead = wasRead }, ReadsFiles = true,
            Comparison = new() { HasChanged = hasChanged, Differs = differs },
        };
        Assert.Equal(stays ? true : null, Judge(Source with { IsEqual = isEqual }, held)?.IsFinal);
    }

    private static CopyRefusal? Judge(RedundantCopy copy, HeldCopies held) => ConfirmationPlan.Judge(
        new(Me, new() { Volume = Stored }), copy,
        VolumeAgentJson.Read<VolumePeerReply>(VolumeAgentJson.Write(new VolumePeerReply(null) { Held = held })).Held);

    private static bool IsCovered(RedundantCopy copy, VolumePeerRequest? active, params string[] kept) =>
        ConfirmationPlan.IsCovered(new(Me, new() { Volume = Stored }), copy, new("id") { Active = active, Kept = kept });
}
