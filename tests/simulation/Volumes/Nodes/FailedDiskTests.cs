using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>Disks that hang or turn read-only. Each write of the lab's database checks that it is the only writer.</summary>
public sealed class FailedDiskTests : IDisposable
{
    private readonly DatabaseLab db = new(1, copies: 1) { IsFaultless = false };
    private readonly SimulatedNode former;

    public FailedDiskTests()
    {
        db.Rest();
        former = db.Primary;
    }

    private NodeStatus Status => db.Lab.State.Nodes[former.Id].Status;

    [Theory]
    [InlineData(true, 47, 54)]
    [InlineData(false, 22, 29)]
    public void The_standby_takes_over_and_the_node_comes_back_with_its_disk(bool hangs, int minSeconds, int maxSeconds)
    {
        db.Lab.Act(hangs ? former.Device.Hang : former.Device.TurnReadOnly);
        Assert.InRange(AwaitFailover().TotalSeconds, minSeconds, maxSeconds);
        Assert.Equal((NodeState.Ready, ConditionTypes.DiskFailed), (Status.State, Status.Conditions.Single().Type));

        db.Lab.Act(former.Device.Repair);
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        db.Rest();
        db.CheckDisks();
        Assert.Null(Status.DataRootFailedAt);
        Assert.True(db.Volume is { Origin.LostNothing: true, FormerCopies: [] }, "the disk has failed right after a copy");
    }

    [Theory]
    [InlineData(7)]
    [InlineData(29)]
    public void A_stall_causes_nothing(int seconds)
    {
        db.IsFaultless = true;
        var version = db.Lab.State.Nodes[former.Id].Version;
        former.Device.Hang();
        db.Lab.RunFor(TimeSpan.FromSeconds(seconds));
        db.Lab.Act(former.Device.Repair);
        db.Lab.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal((1UL, version), (db.Volume.Epoch, db.Lab.State.Nodes[former.Id].Version));
    }

    [Fact]
    public void A_disk_that_wakes_before_the_failover_keeps_its_volumes()
    {
        former.Device.Hang();
        db.Lab.Until(_ => db.Volume.Loss is not null, TimeSpan.FromMinutes(1), "the lease is revoked");
        db.Lab.RunFor(TimeSpan.FromSeconds(10));
        db.Lab.Act(former.Device.Repair);
        db.Lab.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal((1UL, 1), (db.Volume.Epoch, former.Writers));
    }

    [Fact]
    public void A_primary_whose_standby_is_down_is_not_frozen_and_fails_over_when_that_is_back()
    {
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        former.Device.Hang();
        standby.PowerOff();
        db.IsFaultless = true;
        db.Lab.RunFor(TimeSpan.FromMinutes(3));
        Assert.Equal((true, 1), (Status.VolumeDiskFailedAt is not null, former.Writers));
        db.IsFaultless = false;
        standby.Start();
        AwaitFailover();
    }

    [Fact]
    public void A_planned_stop_of_its_daemon_does_not_thaw_the_former_primary()
    {
        former.Device.Hang();
        AwaitFailover();
        former.StopDaemon();
        db.Lab.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(0, former.Writers);
    }

    [Fact]
    public void An_agent_that_waits_for_its_disk_finds_a_new_leader_and_reports_the_disk()
    {
        former.Device.Hang();
        db.SetFailoverAfter("40s"); // its message holds the agent
        db.Lab.RunFor(TimeSpan.FromSeconds(2));
        db.Lab.Transfer(1);
        AwaitFailover();
        Assert.DoesNotContain(former.Id, db.Lab.EverDown);
    }

    public void Dispose() => db.Dispose();

    private TimeSpan AwaitFailover() =>
        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromMinutes(3), "the standby has taken over");
}
