using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A volume without standby copies, so that no copy reads its directory.</summary>
public sealed class VanishedDataTests
{
    [Theory]
    [InlineData("volumes/data")]
    [InlineData("volumes/data/_data")]
    public void A_directory_that_is_deleted_under_a_task_is_a_problem_within_a_minute_and_can_be_abandoned(string directory)
    {
        using var db = new DatabaseLab(1, copies: 0);
        db.Rest();
        db.Lab.RunFor(TimeSpan.FromMinutes(10));
        db.IsIdle = true;
        Directory.Delete($"{db.Primary.Disk}/{directory}", recursive: true);

        db.Lab.Until(_ => db.Volume.HasLostData, TimeSpan.FromMinutes(1), "the node has reported the loss");
        var problem = Assert.Single(VolumeProblems.List(db.Lab.State, db.Volume, db.Lab.Now));
        Assert.Equal(ProblemTypes.VolumeNotInPlace.Code, problem.Code);
        Assert.Contains("has vanished", problem.Line, StringComparison.Ordinal);

        db.Lab.Do(now => new AbandonVolume("data") { At = now });
        db.Lab.Until(_ => db.Volume is { Epoch: 2, IsActive: true }, TimeSpan.FromMinutes(1), "the empty volume is in place");
        db.Lab.Until(_ => VolumeProblems.List(db.Lab.State, db.Volume, db.Lab.Now) is [], TimeSpan.FromMinutes(1), "it has no problem");
    }
}
