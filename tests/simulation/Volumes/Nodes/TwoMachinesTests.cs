using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The database runs on node 2, and its standby is the manager on node 1. Each write checks that there is one writer.</summary>
public sealed class TwoMachinesTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void The_loss_of_the_manager_freezes_exactly_what_was_predicted_and_the_node_says_so(int managers, bool isManual)
    {
        using var db = Start(1, (managers, 2 - managers), isManual);
        var predicted = FreezeRules.ListFrozen(db.Lab.State, [db.Nodes[0].Id]).Select(volume => volume.Name).ToList();
        Assert.Equal(isManual ? [] : SimulatedNode.Volumes, predicted);
        var problems = VolumeProblems.List(db.Lab.State, db.Volume, db.Lab.Now);
        Assert.Equal(!isManual, problems.Exists(problem => problem.Type == ProblemTypes.VolumeMayFreeze));

        db.Nodes[0].PowerOff();
        db.Lab.RunManagers([]);
        db.Lab.RunFor(Minute);

        Assert.Equal(!isManual, db.Primary.IsFrozen);
        Assert.Equal(predicted, db.Primary.FrozenVolumes);
    }

    [Fact]
    public void A_planned_stop_of_the_manager_freezes_nothing_and_no_freeze_is_reported()
    {
        using var db = Start(1, (1, 1), isManual: false);
        db.Nodes[0].ShutDown();
        db.Lab.RunManagers([]);
        db.Lab.RunFor(Minute);
        Assert.Equal((1, 0), (db.Primary.Writers, db.Primary.FrozenVolumes.Count));
    }

    [Fact]
    public void A_manual_volume_keeps_its_lease_where_a_quorum_outlasts_its_standby()
    {
        using var db = new DatabaseLab(1, copies: 1, (3, 0)) { IsFaultless = false };
        db.Rest();
        db.SetManualFailover();
        db.Lab.RunFor(Minute);
        Assert.True(db.Volume.NeedsLease);
    }

    /// <summary>The primary is cut off at every stage of the change, from before it reads the record until it has confirmed it.</summary>
    [Fact]
    public void A_change_back_to_an_automatic_failover_never_gives_two_writers()
    {
        var outcomes = new HashSet<bool>();
        foreach (var delay in (int[])[-1, 0, 2, 5, 10, 20, 40, 80, 160, 320, 640, 1300, 5000])
        {
            using var db = Start((ulong)delay + 2, (1, 1), isManual: true);
            var former = db.Primary;
            if (delay < 0)
                CutOff(db, former);
            db.SetFailoverAfter(null);
            db.Lab.RunFor(TimeSpan.FromMilliseconds(Math.Max(delay, 0)));
            CutOff(db, former);
            db.Lab.RunFor(2 * Minute);

            outcomes.Add(db.Primary == former);
            Assert.True(db.Primary != former || db.Lab.State.Volumes.Values.Any(volume => volume.LeaseWaiver is not null));
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void A_drained_third_manager_takes_no_copy_and_lets_the_volume_fail_over()
    {
        using var db = new DatabaseLab(1, copies: 1, (3, 0)) { IsFaultless = false };
        SetAvailability(db, 2, NodeAvailability.Drain);
        db.Rest();
        var (former, small) = (db.Primary, db.Nodes[2]);
        Assert.Null(FreezeRules.FindVitalStandby(db.Lab.State, db.Volume));

        former.PowerOff();
        db.Lab.RunManagers([.. db.Nodes.Where(node => node != former).Select(node => node.Number)]);
        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, Minute, "the standby has taken over");
        db.Lab.RunFor(10 * Minute);

        Assert.DoesNotContain(small.Id, db.Volume.Nodes);
        Assert.Equal((1, null), (db.Primary.Writers, small.ReplicaOf("data")));
    }

    private static DatabaseLab Start(ulong seed, (int Managers, int Workers) shape, bool isManual)
    {
        var db = new DatabaseLab(seed, copies: 1, shape) { IsFaultless = false };
        SetAvailability(db, 0, NodeAvailability.Drain);
        db.Lab.RunFor(Minute);
        SetAvailability(db, 0, NodeAvailability.Active);
        db.Rest();
        if (isManual)
            db.SetManualFailover();
        db.Lab.RunFor(Minute);
        Assert.Equal(db.Nodes[1], db.Primary);
        return db;
    }

    private static void SetAvailability(DatabaseLab db, int index, NodeAvailability availability)
    {
        db.Lab.RunFor(TimeSpan.FromSeconds(5));
        var node = db.Lab.State.Nodes[db.Nodes[index].Id];
        db.Lab.Do(now => new UpdateNode(node.Id, node.Version.Index, node.Spec with { Availability = availability }) { At = now });
    }

    private static void CutOff(DatabaseLab db, SimulatedNode node)
    {
        db.Isolated.Add(node.Id);
        db.Lab.CutNode(node.Number);
    }
}
