namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The database's node is the leader. Each write of the lab's database checks that it is the only writer.</summary>
public sealed class LeaderFailoverTests
{
    [Theory]
    [InlineData("10s", 10)]
    [InlineData(null, 30)]
    public void The_time_until_the_failover_includes_the_election_and_the_grace_period(string? after, int seconds)
    {
        using var db = LeadingDatabase(1, after);
        var former = db.Primary;
        former.PowerOff();
        db.Lab.Transfer(Successor(former));
        var electedAt = db.Lab.Now;

        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromMinutes(1), "the standby has taken over");

        Assert.InRange((db.Lab.Now - electedAt).TotalSeconds, seconds - 1, seconds + 0.5);
    }

    /// <summary>The grace period of a new leader ends 6 s after its election, and the failover is due 4 s later.</summary>
    [Fact]
    public void A_node_that_reaches_the_new_leader_only_for_a_moment_never_writes_beside_its_standby()
    {
        for (var step = 0; step < 24; step++)
        {
            using var db = LeadingDatabase((ulong)step + 1, "10s");
            var former = db.Primary;
            db.Isolated.Add(former.Id);
            db.Lab.CutNode(former.Number);
            db.Lab.Transfer(Successor(former));
            db.Lab.RunFor(TimeSpan.FromSeconds(4 + (step / 4.0)));
            db.Lab.Heal();
            db.Lab.RunFor(TimeSpan.FromSeconds(2));
            db.Lab.CutNode(former.Number);

            db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromMinutes(1), "the standby has taken over");

            Assert.Equal(0, former.Writers);
        }
    }

    private static DatabaseLab LeadingDatabase(ulong seed, string? after)
    {
        var db = new DatabaseLab(seed, copies: 1, (3, 0)) { IsFaultless = false };
        db.Rest();
        db.Lab.Transfer(db.Primary.Number);
        db.Lab.RunFor(TimeSpan.FromSeconds(10));
        db.SetFailoverAfter(after);
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        return db;
    }

    private static int Successor(SimulatedNode leader) => (leader.Number % 3) + 1;
}
