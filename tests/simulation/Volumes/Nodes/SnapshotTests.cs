using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A snapshot of a database's node is booted in its place, or beside it.</summary>
public sealed class SnapshotTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_standby_takes_over_from_a_primary_that_went_back_even_if_the_managers_did_too(bool managersGoBack)
    {
        using var db = Aged(out var primary, out var restoreManagers);
        var standby = db.Volume.Standbys[0];
        var copied = db.WriteTimes.Last(write => write.Value < db.Volume.CopyOn(standby)!.SnapshotTime).Key;
        db.RollBackDiskAndWait(primary);
        if (managersGoBack)
            restoreManagers();

        primary.Start();
        UntilWritten(db);

        Assert.Equal((standby, true), (db.Volume.Primary, primary.WentBack));
        Assert.Contains($"{copied}", Rows.Read(db.Primary.DataOf("data")).Split(' '));
        db.Rest();
        Assert.Equal((primary.Id, "data.diverged-1"), db.Volume.FormerCopies.Select(copy => (copy.Node, copy.KeptAs)).Single());
    }

    [Fact]
    public void The_newer_copy_takes_over_whatever_its_age_after_a_shutdown()
    {
        using var db = Aged(out var primary, out _);
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        standby.ShutDown();
        primary.ShutDown();
        db.RollBackDiskAndWait(primary);
        db.Lab.RunFor(Minute * 30);
        var written = db.WriteTimes.Count;

        primary.Start();
        db.Lab.RunFor(Minute * 10);
        Assert.Equal(written, db.WriteTimes.Count);
        Assert.Contains(
            VolumeProblems.List(db.Lab.State, db.Volume, db.Lab.Now), p => p.Line.Contains("older state", StringComparison.Ordinal));

        standby.Start();
        db.Lab.Until(_ => standby.Writers == 1, Minute, "the standby has taken over");
    }

    [Fact]
    public void An_operator_goes_on_with_the_old_data_and_the_absent_standby_keeps_its_copy()
    {
        using var db = Aged(out var primary, out _);
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        standby.PowerOff();
        db.Lab.Until(state => state.Nodes[standby.Id].Status.State == NodeState.Down, Minute, "the standby is down");
        db.RollBackDisk(primary);
        db.Lab.RunFor(Minute);

        foreach (var name in SimulatedNode.Volumes)
            Assert.Null(db.Lab.Do(now => new PromoteVolume(name, "new", primary.Id, name) { At = now }).Refusal);
        UntilWritten(db);
        Assert.Equal(1, primary.Writers);

        standby.Start();
        db.Lab.RunFor(Minute);
        db.CheckDisks();
        Assert.Contains(
            db.Volume.FormerCopies, copy => copy.Node == standby.Id && copy is { Kind: FormerCopyKind.Diverged, KeptAs: not null });
    }

    [Fact]
    public void A_standby_that_went_back_and_took_over_gives_way_to_the_other_one()
    {
        using var db = new DatabaseLab(1, copies: 2) { IsFaultless = false };
        db.Rest();
        db.Nodes.ForEach(db.SnapshotDisk);
        db.Lab.RunFor(Minute);
        var (primary, first) = (db.Primary, FailoverRules.Candidates(db.Lab.State, db.Volume).First().Id);
        var copied = db.WriteTimes.Last(write => write.Value < db.Lab.Now - TimeSpan.FromSeconds(15)).Key;
        primary.PowerOff();
        db.RollBackDisk(db.Nodes.Single(node => node.Id == first));

        UntilWritten(db);

        Assert.Equal(3ul, db.Volume.Epoch);
        Assert.Contains($"{copied}", Rows.Read(db.Primary.DataOf("data")).Split(' '));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(70, true)]
    public void Without_a_standby_the_database_starts_and_a_snapshot_of_an_earlier_generation_is_noticed(int minutes, bool isNoticed)
    {
        using var db = new DatabaseLab(1, copies: 0) { IsFaultless = false, IsIdle = true };
        db.Rest();
        db.SnapshotDisk(db.Primary);
        db.Lab.RunFor(Minute * minutes);

        db.RollBackDisk(db.Primary);
        db.Rest();

        Assert.Equal(isNoticed, HasCondition(db, db.Primary, ConditionTypes.NodeWentBack));
    }

    [Fact]
    public void A_power_cut_takes_no_longer_while_the_standby_is_down()
    {
        Assert.InRange(Restart(standbyIsDown: true) - Restart(standbyIsDown: false), -Minute, TimeSpan.FromMilliseconds(500));

        static TimeSpan Restart(bool standbyIsDown)
        {
            using var db = Aged(out var primary, out _);
            if (standbyIsDown)
                db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]).PowerOff();
            primary.PowerOff();
            primary.Start();
            return db.Lab.Until(_ => primary.Writers == 1, Minute, "the database runs");
        }
    }

    [Fact]
    public void A_node_that_boots_with_another_address_is_accepted_and_is_never_down()
    {
        using var db = Aged(out var primary, out _);
        primary.PowerOff();
        primary.Address = "10.0.0.77";
        primary.Start();
        db.Lab.Until(state => state.Nodes[primary.Id].Description!.Boot!.Address == primary.Address, TimeSpan.FromSeconds(5), "it is back");
        db.Rest();
        Assert.Equal((1ul, false), (db.Volume.Epoch, db.Lab.EverDown.Contains(primary.Id)));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("the leader changes")]
    [InlineData("the daemon restarts")]
    public void A_clone_is_refused_and_named_and_disturbs_nothing(string meanwhile)
    {
        using var db = new DatabaseLab(1, copies: 1, (3, 2));
        db.Rest();
        var primary = db.Primary;
        db.SnapshotDisk(primary);
        db.Lab.RunFor(Minute);
        var tasks = db.Lab.State.Tasks.Scan().Select(task => (task.Id, task.Status.State)).ToList();
        if (meanwhile == "the leader changes")
            db.Lab.Transfer(2);
        if (meanwhile == "the daemon restarts")
            primary.StopDaemon();

        var clone = db.BootClone(primary);
        db.Lab.RunFor(TimeSpan.FromSeconds(3));
        if (!primary.HasDaemon)
            primary.Start();
        db.Lab.Until(_ => HasCondition(db, primary, ConditionTypes.NodeCloned), TimeSpan.FromSeconds(25), "the clone is named");

        Assert.Equal(DatabaseLab.CloneAddress, db.Lab.State.Nodes[primary.Id].Status.Conditions.Single().Subject);
        db.Lab.RunFor(Minute);
        Assert.Equal((true, false), (clone.IsRefused, primary.IsRefused));
        Assert.Equal(tasks, db.Lab.State.Tasks.Scan().Select(task => (task.Id, task.Status.State)));
        Assert.Empty(db.Volume.FormerCopies);
        Assert.Empty(db.Lab.State.Nodes[primary.Id].Status.Conditions); // a simulated clone does not go on calling
    }

    /// <summary>Waits for a write.</summary>
    private static void UntilWritten(DatabaseLab db)
    {
        var written = db.WriteTimes.Count;
        var failure = Record.Exception(() => db.Lab.Until(_ => db.WriteTimes.Count > written, Minute * 2, "the database runs"));
        Assert.True(failure is null, $"{failure?.Message}\n{db.Describe()}");
    }

    private static bool HasCondition(DatabaseLab db, SimulatedNode node, string type) =>
        db.Lab.State.Nodes[node.Id].Status.Conditions.Any(condition => condition.Type == type);

    /// <summary>A database with one standby, whose primary has a snapshot that is half a minute old.</summary>
    private static DatabaseLab Aged(out SimulatedNode primary, out Action restoreManagers)
    {
        var db = new DatabaseLab(1, copies: 1) { IsFaultless = false };
        db.Rest();
        db.Lab.RunFor(TimeSpan.FromSeconds(3));
        db.SnapshotDisk(primary = db.Primary);
        var backup = db.Lab.State;
        restoreManagers = () => db.Lab.Restore(backup);
        db.Lab.RunFor(TimeSpan.FromSeconds(33));
        return db;
    }
}
