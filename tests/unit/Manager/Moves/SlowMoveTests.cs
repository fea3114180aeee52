using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Moves;

/// <summary>A crash or a shutdown during the copy ahead of a move.</summary>
public sealed class SlowMoveTests : VolumeScene
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_task_that_ends_restarts_where_its_data_is_and_the_move_goes_on(bool isDrain)
    {
        Begin(VolumeDataMode.Follow);
        if (isDrain)
            Drain();
        else
            Move(Second);
        ReportMove(new() { Number = 1, TotalBytes = 100 });
        Scene.Report(Running, TaskState.Failed);
        Run(seconds: 3);
        var restarted = Running;
        Run(seconds: 60);
        Assert.Equal((First, restarted.Id, 1UL, ""), (Running.NodeId, Running.Id, Volume.Move!.Number, Problems));

        FinishMove();
        Assert.Equal((Second, Second), (Volume.Primary, Running.NodeId));
    }

    [Theory]
    [InlineData(1, "node-2")]
    [InlineData(0, "node-3")]
    public void A_shutdown_turns_the_move_to_a_standby_or_lifts_its_limit(int copies, string target)
    {
        Begin(VolumeDataMode.Follow, copies);
        var standbys = Volume.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = 1 });
        Scene.Report(Volume, Volume.Status with { Standbys = [.. standbys] });
        Do(new MoveVolume("data", Third, 1000) { At = Scene.Now });
        Scene.Do(new RegisterNode(First, Scene.State.Nodes[First].Description!, "")
        {
            At = Scene.Now, Stop = new() { Stage = StopStage.Handover }, Rules = 9,
        });
        Run();
        Assert.Equal((target, 0), (Volume.Move!.Target.Value, Volume.Move.BytesPerSecond));
    }
}
