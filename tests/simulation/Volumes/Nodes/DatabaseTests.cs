using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

[Trait("Seeded", "true")]
public sealed class DatabaseTests
{
    private const int Steps = 10;

    private ClusterState backup = ClusterState.Empty;

    public static TheoryData<ulong> Runs => [.. Seeds.Take(20)];

    [Theory]
    [MemberData(nameof(Runs))]
    public void Reboots_restarts_moves_and_restores_of_the_swarm_lose_no_write_and_freeze_nothing(ulong seed) => Simulate(seed, Maintain);

    [Theory]
    [MemberData(nameof(Runs))]
    public void Through_any_faults_there_is_one_writer_on_one_instant_and_no_last_copy_is_deleted(ulong seed) =>
        Simulate(seed, DisturbOrDestroy);

    /// <summary>Here the leader orders a standby to keep its copy of one volume, and the standby keeps the other itself.</summary>
    [Fact]
    public void A_promotion_takes_all_copies_that_a_standby_has_kept() => Simulate(19, Disturb);

    [Fact]
    public void The_same_seed_gives_the_same_history() => Assert.Equal(Simulate(7, DisturbOrDestroy), Simulate(7, DisturbOrDestroy));

    [Fact]
    public void A_standby_that_was_replaced_in_its_absence_deletes_its_copy()
    {
        using var db = new DatabaseLab(1, copies: 1) { IsFaultless = false };
        db.Rest();
        db.Lab.RunFor(TimeSpan.FromSeconds(33));
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        standby.PowerOff();
        db.Lab.Until(_ => !db.Volume.Standbys.Contains(standby.Id), TimeSpan.FromMinutes(6), "the standby is replaced");
        standby.Start();
        db.Lab.RunFor(TimeSpan.FromSeconds(30));
        db.CheckDisks();
        Assert.Empty(db.Volume.FormerCopies);
    }

    [Theory]
    [MemberData(nameof(Runs))]
    public void The_reported_span_has_all_writes_that_a_primary_made_under_its_standbys_lease(ulong seed)
    {
        using var db = new DatabaseLab(seed, copies: 1 + (int)(seed % 2)) { IsFaultless = false };
        db.Rest();
        db.Lab.CutNode(db.Primary.Number);
        db.Lab.Until(_ => db.Volume is { Epoch: 2, IsActive: true }, TimeSpan.FromMinutes(5), "a standby has taken over");
        var kept = Rows.Read(db.Primary.DataOf("data")).Split(' ');
        var lost = db.WriteTimes.Where(write => !kept.Contains($"{write.Key}")).Select(write => write.Value).ToList();
        Assert.Contains(lost, time => time > db.Volume.Origin.FencedAt);
        Assert.All(lost, time => Assert.InRange(time, db.Volume.Status.DataFrom!.Value, db.Volume.MissingUntil()!.Value));
    }

    [Fact]
    public void An_idle_database_gets_no_copy_and_still_fails_over_with_a_span_that_begins_at_its_last_check()
    {
        using var db = new DatabaseLab(1, copies: 1) { IsFaultless = false };
        db.Rest();
        db.IsIdle = true;
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        var copy = db.Volume.Status.Standbys[0].Sequence;
        db.Lab.RunFor(TimeSpan.FromMinutes(10));
        Assert.Equal((copy, true), (db.Volume.Status.Standbys[0].Sequence, db.IsAtRest));

        var cutAt = db.Lab.Now;
        db.Primary.PowerOff();
        db.Lab.Until(_ => db.Volume is { Epoch: 2, IsActive: true }, TimeSpan.FromMinutes(1), "the standby has taken over");
        Assert.InRange(db.Volume.Status.DataFrom!.Value, cutAt - db.Volume.Policy.Every, cutAt);
    }

    private List<string> Simulate(ulong seed, Action<DatabaseLab, SimulatedNode> step)
    {
        using var db = new DatabaseLab(seed, copies: 1 + (int)(seed % 2));
        db.Explain(seed, () =>
        {
            db.Rest();
            db.SetFailoverAfter(seed % 4 < 2 ? null : "10s");
            backup = db.Lab.State;
            db.Nodes.ForEach(db.SnapshotDisk);
            for (var i = 0; i < Steps; i++)
            {
                step(db, db.Random.Chance(50) ? db.Primary : db.Nodes[db.Random.Below(db.Nodes.Count)]);
                db.CheckDisks();
            }

            Recovery.Complete(db);
        });
        return db.History;
    }

    private void Maintain(DatabaseLab db, SimulatedNode node)
    {
        db.RunOne(node, [.. Planned(db, node), ("restore the swarm", () => db.Lab.Restore(backup)), ("stall", () => Stall(db, node))]);
        db.Lab.RunFor(TimeSpan.FromSeconds(1 + db.Random.Below(node.HasDaemon ? 10 : 70)));
        Recovery.Heal(db);
        db.Rest();
    }

    private void DisturbOrDestroy(DatabaseLab db, SimulatedNode node)
    {
        db.IsFaultless = false;
        db.IsIdle = db.Random.Chance(30);
        if (db.Random.Chance(10))
            db.SkipNearlyADay();
        if (!node.IsDead && db.Random.Chance(7))
            db.RunOne(node, [("die", node.Die)]);
        if (node.IsDead)
            db.Lab.RunFor(TimeSpan.FromMilliseconds(db.Random.Below(30_000)));
        else
            Disturb(db, node);
    }

    private void Disturb(DatabaseLab db, SimulatedNode node)
    {
        db.IsFaultless = false;
        (string, Action)[] faults =
        [
            ("power off", node.PowerOff), ("kill the daemon", node.KillDaemon), ("roll the disk back", () => db.RollBackDisk(node)),
            ("snapshot the disk", () => db.SnapshotDisk(node)), ("cut from the manager", () => db.Lab.CutNode(node.Number)),
            ("cut from the workers", () => db.Isolated.Add(node.Id)), ("heal", () => Recovery.Heal(db)),
            ("promote", () => Promote(db, node.Id)),
            ("hang the disk", node.Device.Hang), ("make the disk read-only", node.Device.TurnReadOnly), ("stall", () => Stall(db, node)),
            ("change failover.after", () => db.SetFailoverAfter(db.Random.Chance(50) ? null : $"{10 + db.Random.Below(12)}s")),
            ("restore the swarm", () =>
            {
                db.MayFork = true;
                db.Lab.Restore(backup);
            }),
        ];
        db.RunOne(node, node.HasDaemon ? [.. Planned(db, node), .. faults] : [("start", node.Start)]);
        db.Lab.RunFor(TimeSpan.FromMilliseconds(db.Random.Below(db.Random.Chance(50) ? 3000 : 60_000)));
    }

    private (string, Action)[] Planned(DatabaseLab db, SimulatedNode node) =>
    [
        ("shut down", node.ShutDown), ("stop the daemon", node.StopDaemon), ("back up the swarm", () => backup = db.Lab.State),
        ("move", () => db.Lab.Do(now => new MoveVolume("data", node.Id, 0) { At = now })), ("clone", () => Clone(db, node)),
    ];

    /// <summary>The node has to send heartbeats, or its snapshot would replace it.</summary>
    private static void Clone(DatabaseLab db, SimulatedNode node)
    {
        Recovery.Heal(db);
        db.Lab.RunFor(TimeSpan.FromSeconds(15));
        var clone = db.BootClone(node);
        db.Lab.Until(_ => clone.IsRefused, TimeSpan.FromSeconds(20), "the clone is refused");
    }

    private static void Stall(DatabaseLab db, SimulatedNode node)
    {
        node.Device.Hang();
        db.Lab.RunFor(TimeSpan.FromSeconds(1 + db.Random.Below(25)));
        db.Lab.Act(node.Device.Repair);
    }

    /// <summary>As the manual says, the operator first switches off a primary whose failover is suspended.</summary>
    private static void Promote(DatabaseLab db, NodeId node)
    {
        if (db.Lab.State.Nodes[db.Primary.Id].Status.Stop is not null)
            db.Primary.PowerOff();
        var kept = db.Volume.FormerCopies.LastOrDefault(copy => copy.Node == node)?.KeptAs;
        db.Lab.Do(now => new PromoteVolume("data", "new", kept is null ? null : node, kept) { At = now });
    }
}
