using Orchestrator.Manager.Volumes.State;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>
/// A node deletes a copy after its role has ended, and independent faults seldom strike just then. So each round ends a role, and then
/// draws the time that passes, the node that fails, and the nodes that return.
/// </summary>
[Trait("Seeded", "true")]
public sealed class LastCopyTests
{
    private const int Rounds = 2;

    public static TheoryData<ulong> Runs => [.. Seeds.Take(30)];

    [Theory]
    [MemberData(nameof(Runs))]
    public void A_copy_whose_role_has_ended_is_deleted_only_while_a_living_node_has_its_writes(ulong seed)
    {
        var workers = seed % 5 == 0 ? 3 : 2;
        using var db = new DatabaseLab(seed, copies: (int)(seed % (ulong)workers), (1, workers)) { IsFaultless = false };
        db.Explain(seed, () =>
        {
            db.Rest();
            for (var i = 0; i < Rounds; i++)
                RunRound(db);
        });
    }

    private static void RunRound(DatabaseLab db)
    {
        db.IsIdle = false;
        db.Lab.RunFor(TimeSpan.FromSeconds(2));
        db.IsIdle = db.Random.Chance(75);
        db.Lab.RunFor(TimeSpan.FromSeconds(7));
        EndRole(db);
        if (db.Random.Chance(70))
            db.SkipNearlyADay();

        var victim = db.Random.Chance(85) ? db.Primary : DrawOther(db);
        db.RunOne(victim, [("die", victim.Die), ("power off", victim.PowerOff), ("kill the daemon", victim.KillDaemon)]);

        // The managers show the victim as ready during the shorter pause.
        db.Lab.RunFor(TimeSpan.FromMilliseconds(db.Random.Below(db.Random.Chance(50) ? 3000 : 30_000)));
        foreach (var node in db.Nodes.FindAll(node => node != victim && !node.HasDaemon && !node.IsDead))
            db.RunOne(node, [("start", node.Start)]);
        if (db.Random.Chance(25))
            db.RunOne(victim, [("elect a leader", () => db.Lab.Transfer(1))]);
        db.Lab.RunFor(TimeSpan.FromSeconds(40));
        Recovery.Complete(db);
    }

    private static void EndRole(DatabaseLab db)
    {
        var (epoch, other) = (db.Volume.Epoch, DrawOther(db));
        (string, Action) move = ("move", () => db.Lab.Do(now => new MoveVolume("data", other.Id, 0) { At = now }));
        (string, Action) failOver = ("fail over", db.Primary.PowerOff);
        (string, Action) dropStandby = ("drop a standby in its absence", () =>
        {
            other.PowerOff();
            db.SetCopies(db.Volume.Policy.Copies - 1);
        });
        db.RunOne(other, db.Volume.Policy.Copies == 0 ? [move] : [move, failOver, failOver, dropStandby]);
        for (var seconds = 0; seconds < 60 && db.Volume.Status.ActiveEpoch == epoch; seconds++)
            db.Lab.RunFor(TimeSpan.FromSeconds(1));
        db.Lab.RunFor(TimeSpan.FromSeconds(1));
    }

    /// <summary>A worker that is not the primary.</summary>
    private static SimulatedNode DrawOther(DatabaseLab db)
    {
        var others = db.Nodes.FindAll(node => node.Number > 1 && node != db.Primary && !node.IsDead);
        return others[db.Random.Below(others.Count)];
    }
}
