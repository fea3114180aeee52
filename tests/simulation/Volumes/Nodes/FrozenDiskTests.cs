using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A file system that takes no writes but can be read. It freezes when the standbys lack some writes.</summary>
public sealed class FrozenDiskTests
{
    [Theory]
    [InlineData(1, 0, 54)]
    [InlineData(2, 0, 54)]
    [InlineData(1, 90, 145)]
    public void The_failover_loses_no_write_and_leaves_no_diverged_copy(int copies, int copySeconds, int maxSeconds)
    {
        using var db = new DatabaseLab(1, copies) { MayFreeze = true };
        var former = Freeze(db, copySeconds);
        var written = db.WriteTimes.Count;

        // The lab is faultless, so each write checks that its task has all earlier ones.
        db.Lab.Until(_ => db.WriteTimes.Count > written, TimeSpan.FromSeconds(maxSeconds), "the standby has taken over");
        Assert.NotEqual(former, db.Primary);
        Assert.Equal(ConditionTypes.DiskFailed, db.Lab.State.Nodes[former.Id].Status.Conditions.Single().Type);
        db.Lab.Act(former.Device.Repair);
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        db.Rest();
        Assert.True(db.Volume is { Origin.LostNothing: true, FormerCopies: [] }, db.Describe());
    }

    /// <summary>The last copy begins after about 47 s, and takes 10 s.</summary>
    [Theory]
    [InlineData(40)]
    [InlineData(52)]
    [InlineData(90)]
    public void A_disk_that_thaws_before_the_failover_keeps_its_volumes_and_its_standby(int seconds)
    {
        using var db = new DatabaseLab(1, copies: 1) { MayFreeze = true };
        db.Rest();
        db.SetFailoverAfter("3m");
        db.Lab.RunFor(TimeSpan.FromSeconds(30));
        var former = Freeze(db, copySeconds: 10);
        db.Lab.RunFor(TimeSpan.FromSeconds(seconds));
        db.Lab.Act(former.Device.Repair);
        db.Lab.RunFor(TimeSpan.FromMinutes(4));
        Assert.True(db is { IsAtRest: true, Volume: { Epoch: 1, FormerCopies: [] } }, db.Describe());
        Assert.Empty(db.Lab.State.Nodes[former.Id].Status.Conditions);
    }

    [Fact]
    public void A_standby_that_cannot_be_reached_does_not_hold_the_failover_up()
    {
        using var db = new DatabaseLab(1, copies: 1) { IsFaultless = false };
        var former = Freeze(db, copySeconds: 0);
        db.Isolated.Add(former.Id);
        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromSeconds(58), "the standby has taken over");
    }

    private static SimulatedNode Freeze(DatabaseLab db, int copySeconds)
    {
        db.Rest();
        var former = db.Primary;
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        string ReceivedCopy() => string.Join(' ', Rows.FindAll(standby.Disk));
        var before = ReceivedCopy();
        db.Lab.Until(_ => ReceivedCopy() != before, TimeSpan.FromSeconds(30), "the standby has got a copy");
        db.Lab.RunFor(TimeSpan.FromSeconds(3));
        former.Device.ReadTime = TimeSpan.FromSeconds(copySeconds);
        db.Lab.Act(former.Device.Freeze);
        return former;
    }
}
