using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>Two workers and an idle database. One worker has a copy that it would delete, and the other has the only other copy.</summary>
public sealed class FormerCopyTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("ready")]
    [InlineData("down")]
    [InlineData("unknown to a new leader")]
    public void A_former_primary_keeps_its_equal_copy_for_a_promotion_while_the_dead_primary_is_shown_as(string shown)
    {
        using var db = Idle(copies: 1, out var former, out var rows);
        FailOver(db);
        db.Primary.Die();
        if (shown == "down")
            db.Lab.Until(state => state.Nodes[db.Primary.Id].Status.State == NodeState.Down, Minute, "the primary is down");
        if (shown == "unknown to a new leader")
            db.Lab.Transfer(1);

        former.Start();
        db.Lab.RunFor(Minute * 2);

        Assert.Equal(rows, Rows.Read(former.DataOf("data.diverged-1")));
        Promote(db, former, "data.diverged-1");
        Assert.Equal(rows, Rows.Read(former.DataOf("data")));
    }

    [Fact]
    public void An_equal_copy_goes_when_the_primary_is_back()
    {
        using var db = Idle(copies: 1, out var former, out _);
        FailOver(db);
        db.Primary.PowerOff();
        former.Start();
        db.Lab.RunFor(Minute);
        Assert.Equal("data.diverged-1", Assert.Single(db.Volume.FormerCopies).KeptAs);

        db.Primary.Start();

        db.Lab.Until(_ => db.Volume.FormerCopies.Count == 0, Minute * 2, "the copy is deleted");
    }

    [Theory]
    [InlineData("nothing", false)]
    [InlineData("the primary dies", true)]
    [InlineData("its data vanishes", true)]
    [InlineData("its disk fails", true)]
    public void The_source_of_a_move_expires_only_while_the_primary_has_the_data(string fault, bool stays)
    {
        using var db = Idle(copies: 0, out var source, out var rows);
        Move(db);
        db.Lab.Skip(TimeSpan.FromDays(1) - TimeSpan.FromSeconds(55));
        if (fault == "its disk fails")
            db.Lab.Act(db.Primary.Device.TurnReadOnly);
        db.Lab.RunFor(TimeSpan.FromSeconds(50));
        Assert.Equal(rows, Rows.Read(source.DataOf("data.moved-1")));
        if (fault == "the primary dies")
            db.Primary.Die();
        if (fault == "its data vanishes")
            Directory.Delete(db.Primary.DataOf("data"), recursive: true);

        db.Lab.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(stays ? rows : "", Rows.Read(source.DataOf("data.moved-1")));
    }

    [Fact]
    public void A_source_goes_when_the_volume_has_returned_to_its_node()
    {
        using var db = Idle(copies: 0, out var first, out var rows);
        Move(db);
        Move(db);

        db.Lab.Skip(TimeSpan.FromDays(1));

        db.Lab.Until(_ => db.Volume.FormerCopies.Count == 0, Minute, "both sources are deleted");
        Assert.Equal(rows, Rows.Read(first.DataOf("data")));
    }

    [Fact]
    public void A_dropped_standby_keeps_its_copy_for_a_promotion_if_the_primary_has_died()
    {
        using var db = Idle(copies: 1, out var primary, out var rows);
        var standby = Other(db);
        standby.PowerOff();
        db.SetCopies(0);
        db.Lab.Until(_ => db.Volume.Standbys.Count == 0, Minute, "the standby is dropped");
        primary.Die();

        standby.Start();

        db.Lab.Until(_ => db.Volume.FormerCopies is [{ KeptAs: not null }], Minute * 12, "the copy is kept");
        db.Lab.RunFor(Minute);
        Promote(db, standby, "data.diverged-1");
        Assert.Equal(rows, Rows.Read(standby.DataOf("data")));
    }

    [Fact]
    public void A_dropped_standby_deletes_its_copy_when_it_reaches_the_primary_again()
    {
        using var db = Idle(copies: 1, out _, out _);
        var standby = Other(db);
        db.Isolated.Add(standby.Id);
        db.SetCopies(0);
        db.Lab.RunFor(Minute);
        Assert.Equal(FormerCopyKind.Received, Assert.Single(db.Volume.FormerCopies).Kind);

        db.Isolated.Clear();

        db.Lab.Until(_ => db.Lab.State.Volumes.Values.All(volume => volume.FormerCopies.Count == 0), Minute * 2, "the copies are deleted");
        Assert.Empty(Rows.FindAll(standby.Disk));
    }

    [Fact]
    public void A_former_primary_keeps_the_intact_copy_of_data_that_is_damaged_on_the_new_one()
    {
        using var db = Idle(copies: 1, out var former, out var rows);
        FailOver(db);
        Rows.Damage(db.Primary.DataOf("data"));

        former.Start();
        db.Lab.RunFor(Minute * 2);

        Assert.Equal(rows, Rows.Read(former.DataOf("data.diverged-1")));
        Assert.Contains("VolumeCopyDamaged", VolumeProblems.List(db.Lab.State, db.Volume, db.Lab.Now).Select(problem => problem.Code));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_equal_copy_stays_if_the_new_primary_has_written_data_that_it_had_not_read(bool isUnread)
    {
        using var db = Idle(copies: 1, out var former, out var rows);
        Other(db).Device.HasUnreadReplicas = isUnread;
        FailOver(db);
        db.IsIdle = false;
        db.Lab.RunFor(TimeSpan.FromSeconds(3));

        former.Start();
        db.Lab.RunFor(Minute);

        Assert.Equal(isUnread ? rows : "", Rows.Read(former.DataOf("data.diverged-1")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_standby_keeps_its_copy_only_if_the_unread_data_that_has_taken_over_is_damaged(bool isDamaged)
    {
        using var db = Idle(copies: 2, out var former, out var rows);
        var standbys = db.Nodes.Where(node => node.Number > 1 && node != former).ToList();
        standbys.ForEach(node => (node.Device.HasUnreadReplicas, node.Device.CompareTime) = (true, Minute));
        former.PowerOff();
        db.Lab.Until(_ => standbys.Exists(node => node.Writers == 1), Minute * 2, "a standby has taken over");
        if (isDamaged)
            Rows.Damage(db.Primary.DataOf("data"));

        var second = standbys.Single(node => node != db.Primary);
        db.Lab.Until(_ => db.Volume.Status.Standbys.Any(copy => copy.Node == second.Id && copy.Epoch == 2), Minute * 5, "a new copy");

        Assert.Equal(isDamaged ? rows : "", Rows.Read(second.DataOf("data.diverged-1")));
    }

    [Fact]
    public void The_source_of_a_move_becomes_diverged_if_the_primary_has_damaged_its_data()
    {
        using var db = Idle(copies: 0, out var source, out var rows);
        Move(db);
        Rows.Damage(db.Primary.DataOf("data"));

        db.Lab.Skip(TimeSpan.FromDays(1));

        db.Lab.Until(_ => db.Volume.FormerCopies is [{ Kind: FormerCopyKind.Diverged }], Minute, "the source is kept");
        Assert.Equal(rows, Rows.Read(source.DataOf("data.moved-1")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_dropped_standby_waits_for_a_long_comparison_and_keeps_its_copy_only_if_the_primary_is_damaged(bool isDamaged)
    {
        using var db = Idle(copies: 1, out var primary, out var rows);
        var standby = Other(db);
        standby.Device.CompareTime = Minute * 3;
        db.SetCopies(0);
        db.Lab.RunFor(Minute);
        if (isDamaged)
            Rows.Damage(primary.DataOf("data"));

        db.Lab.Until(_ => db.Volume.FormerCopies.All(copy => copy.KeptAs is not null), Minute * 5, "the replica is gone");

        Assert.Equal(isDamaged ? rows : "", Rows.Read(standby.DataOf("data.diverged-1")));
    }

    private static DatabaseLab Idle(int copies, out SimulatedNode primary, out string rows)
    {
        var db = new DatabaseLab(1, copies, (1, Math.Max(2, copies + 1))) { IsFaultless = false };
        db.Rest();
        db.Lab.RunFor(TimeSpan.FromSeconds(3));
        db.IsIdle = true;
        db.Lab.RunFor(TimeSpan.FromSeconds(10));
        primary = db.Primary;
        rows = Rows.Read(primary.DataOf("data"));
        Assert.NotEmpty(rows);
        return db;
    }

    private static SimulatedNode Other(DatabaseLab db) => db.Nodes.Single(node => node.Number > 1 && node != db.Primary);

    private static void FailOver(DatabaseLab db)
    {
        var standby = Other(db);
        db.Primary.PowerOff();
        db.Lab.Until(_ => standby.Writers == 1, Minute * 2, "the standby has taken over");
        db.Lab.RunFor(TimeSpan.FromSeconds(1));
    }

    private static void Move(DatabaseLab db)
    {
        var target = Other(db);
        Assert.Null(db.Lab.Do(now => new MoveVolume("data", target.Id, 0) { At = now }).Refusal);
        db.Lab.Until(_ => target.Writers == 1, Minute, "the database has moved");
        db.Lab.RunFor(TimeSpan.FromSeconds(1));
    }

    private static void Promote(DatabaseLab db, SimulatedNode node, string copy)
    {
        Assert.Null(db.Lab.Do(now => new PromoteVolume("data", "new", node.Id, copy) { At = now }).Refusal);
        db.Lab.Until(_ => node.Writers == 1, Minute * 2, "the database runs on the promoted copy");
    }
}
