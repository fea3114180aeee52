using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>Three managers, of which one runs the database. Each of its writes checks that it is the only writer.</summary>
public sealed class SlowNodeTests : IDisposable
{
    private readonly DatabaseLab db = new(1, copies: 1, shape: (3, 0)) { IsFaultless = false };

    public SlowNodeTests()
    {
        db.Rest();
        db.Lab.InRaft.AddRange(db.Nodes.Select(node => node.Id));
    }

    /// <summary>A handshake and the first call take 6 s, and a heartbeat 2.4 s. The standby does not help out with its lease.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_manager_that_is_short_of_cpu_stays_up_and_its_database_keeps_its_lease(bool changesLeader)
    {
        var slow = db.Primary;
        db.Lab.Slowness[slow.Number] = TimeSpan.FromSeconds(1.2);
        db.Isolated.Add(slow.Id);
        db.Lab.RunFor(TimeSpan.FromSeconds(30));
        if (changesLeader)
        {
            db.Lab.Transfer(2);
            db.Lab.RunFor(TimeSpan.FromSeconds(30));
        }

        for (var second = 0; second < 120; second++)
        {
            db.Lab.RunFor(TimeSpan.FromSeconds(1));
            Assert.False(slow.IsFrozen, $"the database is frozen in second {second}");
        }

        Assert.Empty(db.Lab.EverDown);
        Assert.Equal((1UL, 1), (db.Volume.Epoch, slow.Writers));
    }

    [Fact]
    public void A_manager_that_replies_only_in_raft_is_down_when_it_would_be_lost_and_its_volume_fails_over()
    {
        var (former, cutAt) = (db.Primary, db.Lab.Now);
        db.Isolated.Add(former.Id);
        db.Lab.CutNode(former.Number);

        var upFor = db.Lab.Until(state => state.Nodes[former.Id].Status.State == NodeState.Down, TimeSpan.FromMinutes(1), "it is down");
        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromSeconds(20), "the standby has taken over");

        Assert.InRange(upFor.TotalSeconds, 28.5, 30.5);
        Assert.InRange(db.Lab.State.Nodes[former.Id].Status.SilentSince!.Value, cutAt.AddSeconds(-1.5), cutAt.AddSeconds(0.5));
        Assert.Equal(0, former.Writers);
    }

    [Fact]
    public void A_leader_with_a_wrong_clock_marks_no_node_as_down_until_it_can_hear_them_again()
    {
        db.Lab.InRaft.Clear();
        db.Lab.HasValidCertificate = false;
        db.Nodes.ForEach(node => db.Lab.CutNode(node.Number));
        db.Lab.RunFor(TimeSpan.FromMinutes(3));
        db.Lab.HasValidCertificate = true;
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        db.Lab.Heal();
        db.Lab.RunFor(TimeSpan.FromMinutes(1));
        Assert.Empty(db.Lab.EverDown);
        Assert.Equal((1UL, 1), (db.Volume.Epoch, db.Primary.Writers));

        db.Lab.CutNode(3);
        db.Lab.Until(state => state.Nodes[LivenessLab.Id(3)].Status.State == NodeState.Down, TimeSpan.FromSeconds(4), "it is down");
    }

    public void Dispose() => db.Dispose();
}
