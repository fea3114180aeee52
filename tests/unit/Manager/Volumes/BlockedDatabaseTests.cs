using Orchestrator.Manager.State.Commands;
using Orchestrator.Tests.Unit.Manager.Standbys;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The database has an update whose constraint matches no node.</summary>
public sealed class BlockedDatabaseTests : FailoverScene
{
    public BlockedDatabaseTests()
    {
        Deploy();
        var db = Scene.State.ServiceIndex.Named("db")!;
        var template = db.Spec.TaskTemplate with { Placement = new() { Constraints = ["node.labels.typo==1"] } };
        Do(new UpdateService(db.Id, db.Version.Index, db.Spec with { TaskTemplate = template }) { At = Scene.Now });
    }

    [Fact]
    public void The_old_version_fails_over_to_its_standby()
    {
        Assert.Equal([Second], Volume.Standbys);
        Copy(Volume, Log);

        Lose();
        Run(seconds: 10);

        Assert.Equal((Second, Second), (Volume.Primary, Running.NodeId));
    }
}
