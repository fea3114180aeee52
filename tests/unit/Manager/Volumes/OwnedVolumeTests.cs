using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Scheduling;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>A database has its volume on node 1 of three.</summary>
public sealed class OwnedVolumeTests
{
    private static readonly NodeId First = new("node-1");
    private readonly Scene scene = new(3);

    private OwnedVolume Volume => scene.State.Volumes["data"];
    private ServiceTask Running => scene.Tasks.Single(t => t.IsServing);
    private ServiceTask Waiting => scene.Tasks.Single(t => t.DesiredState == TaskState.Ready);
    private string Problems => string.Join('\n', VolumeProblems.List(scene.State, Volume, scene.Now));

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
        Assert.NotNull(scene.Do(new AbandonVolume("data") { At = scene.Now }).Outcome.Refusal);
        Lose();
        Assert.Contains("orch volume abandon data", Waiting.Status.Err, StringComparison.Ordinal);
        Assert.Null(scene.Do(new AbandonVolume("data") { At = scene.Now }).Outcome.Refusal);
        Run();
        Assert.Equal((VolumeOriginKind.Empty, Volume.Primary), (Volume.Origin.Kind, Running.NodeId));
        Assert.Equal(new() { Node = First, Epoch = 1, Kind = FormerCopyKind.Diverged }, Volume.FormerCopies.Single());
    }

    [Theory]
    [InlineData(0UL, 1UL)]
    [InlineData(1UL, 2UL)]
    public void Only_a_standby_with_a_complete_copy_is_promoted(ulong epochOfCopy, ulong epoch)
    {
        Begin(null, copies: 1);
        scene.Report(Volume, Volume.Status with { Standbys = [new() { Node = Volume.Standbys.Single(), Epoch = epochOfCopy }] });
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
        Assert.Empty(VolumeAssignments.For(scene.State, First));
    }

    [Fact]
    public void A_swarm_update_without_the_mode_keeps_it()
    {
        Begin(VolumeDataMode.Follow);
        scene.Do(new UpdateSwarm(scene.State.Swarm!.Version.Index, new()) { At = scene.Now, Rules = 8 });
        Assert.True(Volume.Follows(scene.State));
    }

    [Fact]
    public void Reports_of_another_node_or_epoch_are_not_written()
    {
        Begin(VolumeDataMode.Follow);
        var report = new Orchestrator.Shared.Protocol.VolumeReport { Name = "data", Id = Volume.Id, Epoch = 1, IsRemoved = true };
        Assert.Empty(VolumeReportWriter.Select(scene.State, new("node-2"), [report]));
        Assert.Empty(VolumeReportWriter.Select(scene.State, First, [report with { Epoch = 2 }]));
        Assert.Single(VolumeReportWriter.Select(scene.State, First, [report]));
    }

    [Fact]
    public async Task A_snapshot_holds_the_records()
    {
        Begin(VolumeDataMode.Follow, copies: 1);
        using var stream = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(line => line)]);
        var read = await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken);
        Assert.True(StateJson.Same(Volume, read.Volumes["data"], StateJson.Volume));
    }

    private void Begin(VolumeDataMode? mode, int copies = 0)
    {
        var settings = new SwarmSpec { Orchestration = new() { VolumeData = mode } };
        scene.Do(new UpdateSwarm(scene.State.Swarm!.Version.Index, settings) { At = scene.Now, Rules = 8 });
        var options = new VolumeOptions { Labels = new Dictionary<string, string> { [VolumeLabels.Copies] = $"{copies}" } };
        scene.Create(
            VolumeAffinityTests.WithMount(Scene.Spec("db"),
                new() { Type = "volume", Source = "data", Target = "/d", VolumeOptions = options }));
        Run();
        Assert.Equal((First, First), (Volume.Primary, Running.NodeId));
    }

    private void Drain()
    {
        var node = scene.State.Nodes[First];
        scene.Do(new UpdateNode(First, node.Version.Index, node.Spec with { Availability = NodeAvailability.Drain }) { At = scene.Now });
        Run();
    }

    private void Lose()
    {
        scene.Do(new SetNodeState(First, NodeState.Down, "silent", scene.Now) { At = scene.Now, Rules = 8 });
        Run(seconds: 10);
    }

    private void ReportMove(MoveProgress progress)
    {
        scene.Report(Volume, Volume.Status with { Move = progress });
        Run();
    }

    private void Run(double seconds = 1)
    {
        for (var round = 0; round < 6; round++)
        {
            scene.Advance(seconds);
            scene.Settle(rules: 8);
            scene.Obey();
        }

        scene.Settle(rules: 8);
    }
}
