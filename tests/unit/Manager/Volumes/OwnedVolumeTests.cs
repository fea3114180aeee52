using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class OwnedVolumeTests : VolumeScene
{
    [Fact]
    public void A_drain_waits_for_a_long_copy_and_shows_its_progress()
    {
        Begin(VolumeDataMode.Follow);
        Drain();
        ReportMove(new() { Number = 1, CopiedBytes = 1, TotalBytes = 2 });
        Run(seconds: 600);
        Assert.Equal((First, "volume data is being copied from node host-1 to host-2 (50%)"), (Running.NodeId, Waiting.Status.Err));
        ReportMove(new() { Number = 1, IsCaughtUp = true });
        Assert.True(Volume.Move!.IsFinal);
        ReportMove(new() { Number = 1, IsCaughtUp = true, IsComplete = true });
        Assert.Equal((2UL, new NodeId("node-2"), FormerCopyKind.Source), (Volume.Epoch, Running.NodeId, Volume.FormerCopies.Single().Kind));
    }

    [Fact]
    public void A_target_without_space_is_replaced()
    {
        Begin(VolumeDataMode.Follow);
        Drain();
        ReportMove(new() { Number = 1, Error = "no space" });
        Assert.Contains("cannot be moved to node host-2: no space", Problems, StringComparison.Ordinal);
        Run(seconds: 10);
        Assert.Equal((new NodeId("node-3"), First), (Volume.Move!.Target, Running.NodeId));
    }

    [Fact]
    public void A_task_waits_for_its_lost_node_until_the_data_is_abandoned()
    {
        Begin(VolumeDataMode.Follow);
        Assert.NotNull(Scene.Do(new AbandonVolume("data") { At = Scene.Now }).Outcome.Refusal);
        Lose();
        Assert.Contains("orch volume abandon data", Waiting.Status.Err, StringComparison.Ordinal);
        Assert.Null(Scene.Do(new AbandonVolume("data") { At = Scene.Now }).Outcome.Refusal);
        Run();
        Assert.Equal((VolumeOriginKind.Empty, Volume.Primary), (Volume.Origin.Kind, Running.NodeId));
        Assert.Equal([(First, 1, FormerCopyKind.Diverged)], Volume.FormerCopies.Select(copy => (copy.Node, (int)copy.Epoch, copy.Kind)));
    }

    [Theory]
    [InlineData(0UL, 1UL)]
    [InlineData(1UL, 2UL)]
    public void Only_a_standby_with_a_complete_copy_is_promoted(ulong epochOfCopy, ulong epoch)
    {
        Begin(null, copies: 1);
        Scene.Report(Volume, Volume.Status with { Standbys = [new() { Node = Volume.Standbys.Single(), Epoch = epochOfCopy }] });
        Lose();
        Assert.Equal(epoch, Volume.Epoch);
    }

    [Fact]
    public void In_Swarms_way_an_empty_start_is_a_problem_and_the_old_node_is_not_told()
    {
        Begin(null);
        Drain();
        Assert.NotEqual(First, Running.NodeId);
        Assert.Contains("started on an empty or older volume data", Problems, StringComparison.Ordinal);
        Assert.Empty(VolumeAssignments.For(Scene.State, First));
    }

    [Fact]
    public void A_swarm_update_without_the_mode_keeps_it()
    {
        Begin(VolumeDataMode.Follow);
        Scene.Do(new UpdateSwarm(Scene.State.Swarm!.Version.Index, new()) { At = Scene.Now, Rules = 8 });
        Assert.True(Volume.Follows(Scene.State));
    }

    [Fact]
    public void Reports_of_another_node_or_epoch_are_not_written()
    {
        Begin(VolumeDataMode.Follow);
        var report = new Orchestrator.Shared.Protocol.VolumeReport { Name = "data", Id = Volume.Id, Epoch = 1, IsRemoved = true };
        Assert.Empty(VolumeReportWriter.Select(Scene.State, new("node-2"), [report]));
        Assert.Empty(VolumeReportWriter.Select(Scene.State, First, [report with { Epoch = 2 }]));
        Assert.Single(VolumeReportWriter.Select(Scene.State, First, [report]));
    }

    [Fact]
    public async Task A_snapshot_holds_the_records()
    {
        Begin(VolumeDataMode.Follow, copies: 1);
        using var stream = new MemoryStream([.. StateSnapshot.Lines(Scene.State).SelectMany(line => line)]);
        var read = await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken);
        Assert.True(StateJson.Same(Volume, read.Volumes["data"], StateJson.OwnedVolume));
    }

    [Theory]
    [InlineData(VolumeDataMode.Local)]
    [InlineData(VolumeDataMode.Follow)]
    public void The_copy_of_a_move_that_ends_while_the_primary_is_down_is_kept(VolumeDataMode mode)
    {
        Begin(mode);
        Move(Second);
        Lose();
        Do(mode == VolumeDataMode.Local
            ? new MoveVolume("data", First, 0) { At = Scene.Now }
            : new AbandonVolume("data") { At = Scene.Now });
        Assert.Null(Volume.Move);
        Assert.Equal(FormerCopyKind.Diverged, Volume.FormerCopies.Single(copy => copy.Node == Second).Kind);
    }

    [Fact]
    public void The_copy_of_a_move_that_is_cancelled_while_the_primary_is_up_is_deleted()
    {
        Begin(VolumeDataMode.Follow);
        Move(Second);
        Move(First);
        Assert.Equal(new() { Node = Second, Epoch = 1, Kind = FormerCopyKind.Received }, Volume.FormerCopies.Single());
    }

    [Fact]
    public void A_writer_that_was_started_by_hand_holds_a_move_up_before_the_task_stops_and_no_other_target_is_tried()
    {
        Begin(VolumeDataMode.Follow);
        Drain();
        ReportMove(new() { Number = 1, IsCaughtUp = true, Error = "container c1 writes it", IsBlocked = true });
        Run(seconds: 600);
        Assert.Equal((First, Second), (Running.NodeId, Volume.Move!.Target));
        Assert.Equal("volume data cannot leave node host-1: container c1 writes it", Problems);
    }

    [Fact]
    public void A_repaired_replica_is_a_problem_for_a_day()
    {
        Begin(VolumeDataMode.Follow);
        Scene.Report(Volume, Volume.Status with { Repair = new() { Node = Second, At = Scene.Now } });
        Scene.Report(Volume, Volume.Status with { Repair = null });
        Assert.Contains("on node host-2 was damaged", Problems, StringComparison.Ordinal);
        Scene.Now += TimeSpan.FromDays(1);
        Assert.Empty(Problems);
    }

    [Fact]
    public void After_a_restore_a_standbys_copy_goes_unless_the_former_primary_is_lost_before_it_has_kept_its_data()
    {
        Begin(null, copies: 1);
        var standby = Volume.Standbys.Single();
        Restore();
        Assert.Contains(
            Volume.FormerCopies,
            copy => copy is { Epoch: 1, Kind: FormerCopyKind.Received } && (copy.Node, copy.CoveredBy) == (standby, First));
        Lose();
        Assert.Contains(Volume.FormerCopies, copy => copy.Node == standby && copy is { Kind: FormerCopyKind.Diverged, CoveredBy: null });
    }

    [Fact]
    public void A_host_that_has_left_and_joined_again_goes_on_with_its_data()
    {
        Begin(VolumeDataMode.Follow);
        Do(new SetNodeState(First, NodeState.Down, "left") { At = Scene.Now });
        Assert.Contains("join its host again and run \"orch volume move data NODE\"", Problems, StringComparison.Ordinal);
        Move(Second);
        Assert.Equal((VolumeOriginKind.Rejoin, Second), (Volume.Origin.Kind, Running.NodeId));
        Assert.Empty(Problems);
    }

    [Fact]
    public void A_volume_is_not_taken_from_a_node_that_may_come_back()
    {
        Begin(VolumeDataMode.Follow);
        Lose();
        Assert.NotNull(Scene.Do(new MoveVolume("data", Second, 0) { At = Scene.Now }).Outcome.Refusal);
    }

    [Theory]
    [InlineData(VolumeDataMode.Local, false, true)]
    [InlineData(VolumeDataMode.Follow, false, false)]
    [InlineData(VolumeDataMode.Follow, true, true)]
    public void A_node_with_the_only_copy_of_a_volume_that_follows_is_removed_only_by_force(VolumeDataMode mode, bool force, bool goes)
    {
        Begin(mode);
        Move(Second);
        FinishMove();
        Scene.Do(new SetNodeState(Second, NodeState.Down, "silent", Scene.Now) { At = Scene.Now, Rules = 8 });
        var refusal = Scene.Do(new RemoveNode(Second, force) { At = Scene.Now }).Outcome.Refusal;
        Assert.Equal(goes, refusal is null);
        Assert.All(refusal?.Problems ?? [], p => Assert.Contains("only up-to-date copy", p.Message, StringComparison.Ordinal));
    }
}
