using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Volumes;

public sealed class VolumeStepPlanTests
{
    private static readonly NodeId Me = new("me");
    private static readonly NodeId Other = new("other");
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);

    [Theory]
    [InlineData(VolumeOriginKind.Move, CopyKind.Final, 2, true)]
    [InlineData(VolumeOriginKind.Move, CopyKind.Final, 1, false)]
    [InlineData(VolumeOriginKind.Move, CopyKind.Snapshot, 2, false)]
    [InlineData(VolumeOriginKind.Failover, CopyKind.Snapshot, 2, true)]
    [InlineData(VolumeOriginKind.Failover, CopyKind.PreCopy, 2, false)]
    public void An_epoch_begins_only_with_the_copy_that_its_origin_names(VolumeOriginKind origin, CopyKind kind, int epoch, bool begins)
    {
        var step = VolumeStepPlan.Next(Facts(Record(Me, origin)) with { HasCopy = true, ReceivedCopy = Mark((ulong)epoch, kind) });
        Assert.Equal((begins ? VolumeStepKind.StageReceived : VolumeStepKind.Wait, begins), (step.Action, step.Error is null));
    }

    [Fact]
    public void A_promoted_standby_waits_out_the_lease_that_it_has_granted()
    {
        var rest = TimeSpan.FromSeconds(4);
        var facts = Facts(Record(Me, VolumeOriginKind.Failover)) with { ReceivedCopy = Mark(2, CopyKind.Snapshot), Granted = rest };
        Assert.Equal(new VolumeStep(VolumeStepKind.Wait) { WakeAfter = rest }, VolumeStepPlan.Next(facts));
    }

    [Theory]
    [InlineData(3UL, true)]
    [InlineData(2UL, false)]
    public void A_node_that_has_left_and_restored_its_cluster_goes_on_with_data_of_the_restored_epoch(ulong epoch, bool goesOn)
    {
        var (record, local) = (Record(Me, VolumeOriginKind.Existing) with { Status = new() { ActiveEpoch = 3 } }, Local(epoch: null));
        var released = local with { Volume = local.Volume with { FormerOwner = new(record.Id, epoch) } };
        var step = VolumeStepPlan.Next(Facts(record) with { Local = released });
        Assert.Equal(goesOn ? VolumeStepKind.Claim : VolumeStepKind.Wait, step.Action);
    }

    [Fact]
    public void A_volume_that_has_vanished_is_reported_and_never_created_again()
    {
        var facts = Facts(Record(Me, VolumeOriginKind.Existing)) with { State = new() { ActiveEpoch = 3 }, Local = Local(epoch: null) };
        var step = VolumeStepPlan.Next(facts);
        var status = VolumeReportPlan.Build(facts, step, null)!.Status!;
        Assert.Equal((VolumeStepKind.Wait, 0UL), (step.Action, status.ActiveEpoch));
        Assert.Contains("vanished", status.Error, StringComparison.Ordinal);
        Assert.NotNull(VolumeStepPlan.Refusal(facts.Role!, facts.State, facts.Local!.Volume));
    }

    [Fact]
    public void Data_of_an_earlier_epoch_shows_that_the_node_went_back_in_time()
    {
        var facts = Facts(Record(Me, VolumeOriginKind.Move) with { Status = new() { ActiveEpoch = 3 } }) with { Local = Local(epoch: 1) };
        Assert.Contains("reverted to an older state", VolumeStepPlan.Next(facts).Error, StringComparison.Ordinal);
    }

    [Fact]
    public void On_a_new_disk_a_group_begins_again_and_a_path_waits_for_its_files()
    {
        Assert.Equal(VolumeStepKind.Claim, Next(PathMounts.GroupPlacement).Action);
        Assert.Contains("Put the files back", Next(PathMounts.PathPlacement).Error, StringComparison.Ordinal);

        static VolumeStep Next(string kind) => VolumeStepPlan.Next(Facts(Record(Me, VolumeOriginKind.Existing) with
        {
            Status = new() { ActiveEpoch = 3 },
            Options = new() { Labels = new Dictionary<string, string> { [PathMounts.PlacementLabel] = kind } },
        }));
    }

    [Fact]
    public void A_volume_that_an_operator_has_removed_is_reported_as_removed()
    {
        var facts = Facts(Record(Me, VolumeOriginKind.Existing)) with { State = new() { ActiveEpoch = 3, RemovedEpoch = 3 } };
        Assert.True(VolumeReportPlan.Build(facts, VolumeStepPlan.Next(facts), null) is { IsRemoved: true, Status: null });
    }

    [Fact]
    public void Data_in_the_way_is_kept_under_another_name_after_its_containers_were_killed()
    {
        var facts = Facts(Record(Me, VolumeOriginKind.Empty)) with { Local = Local(epoch: null) };
        Assert.Equal(new KeptCopy("data", "id", 0, FormerCopyKind.Diverged), VolumeStepPlan.Next(facts).Copy);
        Assert.Equal(VolumeStepKind.KillContainers, VolumeStepPlan.Next(facts with { Local = Local(null, "c1") }).Action);
    }

    [Fact]
    public void The_containers_of_an_epoch_that_has_passed_are_killed_before_anything_is_written()
    {
        var facts = Facts(Record(Other, VolumeOriginKind.Failover)) with { Local = Local(2, "c1"), IsStored = false };
        Assert.Equal(VolumeStepKind.KillContainers, VolumeStepPlan.Next(facts).Action);
    }

    [Fact]
    public void A_copy_is_a_moves_source_only_if_this_node_has_sent_its_last_write()
    {
        var facts = Facts(Former(FormerCopyKind.Source)) with { Local = Local(2) };
        Assert.Equal(FormerCopyKind.Diverged, VolumeStepPlan.Next(facts).Copy!.Kind);
        Assert.Equal(FormerCopyKind.Source, VolumeStepPlan.Next(facts with { State = new() { Completed = new(2, 1, 0) } }).Copy!.Kind);
    }

    [Theory]
    [InlineData(25, 3, 0, true)]
    [InlineData(23, 3, 0, false)]
    [InlineData(25, 0, 0, false)]
    [InlineData(25, 3, 1, false)]
    public void A_source_is_deleted_a_day_after_the_move_if_it_is_unused_and_the_volume_is_active(int hours, int active, int users,
        bool goes)
    {
        var copy = new KeptCopy("data", "id", 2, FormerCopyKind.Source) { ReplacedAt = Now.AddHours(-hours) };
        var view = new VolumeView(new() { Name = "data.moved-2", Created = Now, Kept = copy }, "", [.. Enumerable.Repeat("c1", users)]);
        var facts = Facts(Former(FormerCopyKind.Source) with { Status = new() { ActiveEpoch = (ulong)active } }) with { Kept = [view] };
        Assert.Equal(goes ? VolumeStepKind.DiscardSource : VolumeStepKind.None, VolumeStepPlan.Next(facts).Action);
    }

    [Fact]
    public void A_replica_is_deleted_on_the_leaders_order_and_kept_when_its_record_vanishes_or_the_primary_has_lost_the_data()
    {
        var record = Former(FormerCopyKind.Received);
        var facts = Facts(record with { Status = new() { ActiveEpoch = 3 } }) with
        {
            HasCopy = true, ReceivedCopy = Mark(3, CopyKind.Snapshot),
        };
        var lost = Facts(record with { Status = new() { Error = "the volume has vanished" } }).Role;
        Assert.Equal(VolumeStepKind.DeleteReceived, VolumeStepPlan.Next(facts).Action);
        Assert.Equal(VolumeStepKind.KeepReceived, VolumeStepPlan.Next(facts with { Role = lost }).Action);
        Assert.Equal(VolumeStepKind.KeepReceived, VolumeStepPlan.Next(facts with { Role = null }).Action);
    }

    [Theory]
    [InlineData(FormerCopyKind.Diverged, true, nameof(VolumeStepKind.KeepReceived))]
    [InlineData(FormerCopyKind.Diverged, false, nameof(VolumeStepKind.DeleteEmptyCopy))]
    [InlineData(FormerCopyKind.Received, true, nameof(VolumeStepKind.DeleteReceived))]
    public void A_part_of_a_copy_is_kept_if_it_may_be_all_that_is_left(FormerCopyKind order, bool hasFiles, string step)
    {
        var facts = Facts(Former(order) with { Status = new() { ActiveEpoch = 3 } });
        Assert.Equal(step, $"{VolumeStepPlan.Next(facts with { HasCopy = true, CopyHasFiles = hasFiles }).Action}");
    }

    /// <summary>A complete copy loses its mark too, when the disk has damaged its last update.</summary>
    [Theory]
    [InlineData(true, nameof(VolumeStepKind.KeepReceived))]
    [InlineData(false, nameof(VolumeStepKind.DeleteEmptyCopy))]
    public void A_replica_without_a_mark_keeps_its_files_when_its_record_vanishes(bool hasFiles, string step)
    {
        var facts = Facts(Former(FormerCopyKind.Received)) with { Role = null, HasCopy = true, CopyHasFiles = hasFiles };
        Assert.Equal(step, $"{VolumeStepPlan.Next(facts).Action}");
    }

    [Fact]
    public void An_unconfirmed_replica_waits_for_the_next_attempt_and_is_kept_after_two_minutes()
    {
        Assert.Equal(new(VolumeStepKind.Wait) { WakeAfter = TimeSpan.FromSeconds(30) }, Decide(minutes: 1, retrySeconds: 30));
        Assert.Equal(Other, Decide(minutes: 1, retrySeconds: 0).Redundant!.Holder);
        Assert.Equal(VolumeStepKind.KeepReceived, Decide(minutes: 2, retrySeconds: 30).Action);

        static VolumeStep Decide(int minutes, int retrySeconds)
        {
            var failed = new UnconfirmedCopy(TimeSpan.FromMinutes(minutes), TimeSpan.FromSeconds(retrySeconds));
            return VolumeStepPlan.Next(Facts(Former(FormerCopyKind.Received) with { Status = new() { ActiveEpoch = 3 } }) with
            {
                HasCopy = true,
                ReceivedCopy = Mark(3, CopyKind.Snapshot),
                Unconfirmed = new Dictionary<string, UnconfirmedCopy> { ["data@replica"] = failed },
            });
        }
    }

    [Fact]
    public void A_replica_of_replaced_data_is_deleted_only_after_the_former_primary_has_kept_that_data()
    {
        var former = new FormerCopy { Node = Other, Epoch = 2, Kind = FormerCopyKind.Diverged };
        Assert.Equal(VolumeStepKind.Wait, Decide(2, former));
        Assert.Equal(VolumeStepKind.DeleteReceived, Decide(2, former with { KeptAs = "data.diverged-2" }));
        Assert.Equal(VolumeStepKind.KeepReceived, Decide(1, former with { KeptAs = "data.diverged-2" }));
        Assert.Equal(VolumeStepKind.KeepReceived, Decide(2, former with { Node = new("third"), KeptAs = "data.diverged-2" }));

        static VolumeStepKind Decide(ulong epoch, FormerCopy listed)
        {
            var order = new FormerCopy { Node = Me, Epoch = 2, Kind = FormerCopyKind.Received, CoveredBy = Other };
            var facts = Facts(Record(Other, VolumeOriginKind.Restore) with { FormerCopies = [order, listed] });
            return VolumeStepPlan.Next(facts with { HasCopy = true, ReceivedCopy = Mark(epoch, CopyKind.Snapshot) }).Action;
        }
    }

    [Fact]
    public void A_source_whose_record_has_ended_is_kept_for_good()
    {
        var copy = new KeptCopy("data", "id", 2, FormerCopyKind.Source);
        var view = new VolumeView(new() { Name = "data.moved-2", Created = Now, Kept = copy }, "", []);
        var step = VolumeStepPlan.Next(Facts(Former(FormerCopyKind.Source)) with { Role = null, Kept = [view] });
        Assert.Equal((VolumeStepKind.MarkKept, FormerCopyKind.Diverged), (step.Action, step.Copy!.Kind));
    }

    [Theory]
    [InlineData("id", 2UL, 2UL, true)]
    [InlineData("id", 1UL, 2UL, false)]
    [InlineData("another", 2UL, 2UL, false)]
    [InlineData(null, 0UL, 2UL, false)]
    [InlineData(null, 0UL, 0UL, true)]
    public void A_host_that_has_joined_again_goes_on_only_with_the_last_active_data(string? id, ulong epoch, ulong active, bool goesOn)
    {
        var local = Local(epoch: null);
        var step = VolumeStepPlan.Next(Facts(Record(Me, VolumeOriginKind.Rejoin) with { Status = new() { ActiveEpoch = active } }) with
        {
            Local = local with { Volume = local.Volume with { FormerOwner = id is null ? null : new(id, epoch) } },
        });
        Assert.Equal((goesOn ? VolumeStepKind.Claim : VolumeStepKind.Wait, goesOn), (step.Action, step.Error is null));
    }

    [Fact]
    public void A_volume_keeps_its_name_and_its_containers_when_the_node_has_no_role_any_more() => Assert.Equal(
        VolumeStepKind.Release,
        VolumeStepPlan.Next(Facts(Record(Me, VolumeOriginKind.Existing)) with { Role = null, Local = Local(3, "c1") }).Action);

    [Fact]
    public void A_standby_accepts_only_instants_and_only_from_the_primary_of_its_epoch()
    {
        var role = Facts(Record(Other, VolumeOriginKind.Existing) with { Standbys = [Me] }).Role;
        var request = new VolumePeerRequest("data", "id", 3);
        Assert.True(ReceivePlan.Admits(role, Other, request, Mark(3, CopyKind.Snapshot)));
        Assert.False(ReceivePlan.Admits(role, Other, request, Mark(3, CopyKind.PreCopy)));
        Assert.False(ReceivePlan.Admits(role, new("third"), request, Mark(3, CopyKind.Snapshot)));
        Assert.False(ReceivePlan.Admits(role, Other, request with { Epoch = 2 }, Mark(2, CopyKind.Snapshot)));
    }

    [Fact]
    public void A_copy_replaces_a_replica_only_if_it_has_all_its_writes()
    {
        var request = new VolumePeerRequest("data", "id", 3) { Ancestors = AncestryPlan.AncestorsAfter([], Mark(2, CopyKind.Snapshot)) };
        Assert.True(AncestryPlan.Supersedes(request, Other, Mark(2, CopyKind.Snapshot)));
        Assert.False(AncestryPlan.Supersedes(request, Other, Mark(2, CopyKind.Snapshot) with { Sequence = 6 }));
        Assert.False(AncestryPlan.Supersedes(request, Other, Mark(1, CopyKind.Snapshot)));
    }

    [Theory]
    [InlineData(false, 60.0)]
    [InlineData(false, 60.0, 10.0)]
    [InlineData(true, 60.0, 10.0, 9.0)]
    [InlineData(true, 0.1)]
    [InlineData(true, 512.0, 256.0, 128.0, 64.0, 32.0, 16.0, 8.0, 4.0, 2.0, 1.0)]
    public void The_copies_ahead_end_when_they_no_longer_get_shorter(bool ends, params double[] seconds) =>
        Assert.Equal(ends, CatchUpPlan.IsCaughtUp([.. seconds.Select(s => new CopyPass(1, TimeSpan.FromSeconds(s)))]));

    private static OwnedVolume Record(NodeId primary, VolumeOriginKind origin) =>
        new() { Name = "data", Id = "id", Epoch = 3, Primary = primary, Origin = new() { Kind = origin } };

    private static OwnedVolume Former(FormerCopyKind kind) =>
        Record(Other, VolumeOriginKind.Move) with { FormerCopies = [new() { Node = Me, Epoch = 2, Kind = kind }] };

    private static VolumeFacts Facts(OwnedVolume record) =>
        new() { Name = "data", Role = new(Me, new() { Volume = record }), State = new(), Now = Now, IsStored = true };

    private static CopyMark Mark(ulong epoch, CopyKind kind) => new("id", epoch, 5, kind, Now);

    private static LocalVolume Local(ulong? epoch, params string[] mounted) =>
        new(new() { Name = "data", Created = Now, Owner = epoch is { } number ? new("id", number) : null }, IsEmpty: false, mounted);
}
