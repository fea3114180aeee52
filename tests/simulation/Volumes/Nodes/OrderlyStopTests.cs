using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>All servers of a cluster shut down and come back, each with time for a failover before the next one starts.</summary>
[Trait("Seeded", "true")]
public sealed class OrderlyStopTests
{
    /// <summary>From the start of one shutdown to that of the next. The last value lets each one end first.</summary>
    private static readonly TimeSpan[] Gaps = [TimeSpan.Zero, TimeSpan.FromSeconds(3), TimeSpan.FromMinutes(10)];

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    [InlineData(3, 0)]
    public void No_order_of_stops_and_starts_loses_a_write(int managers, int workers)
    {
        var orders = ListOrders(managers + workers);
        foreach (var (seed, (stops, starts)) in Spread([.. orders.SelectMany(_ => orders, (stops, starts) => (stops, starts))]))
            Simulate(seed, (managers, workers), stops, _ => starts);
    }

    /// <summary>A write can be lost only while its node is away, so that node comes last.</summary>
    [Theory]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void No_order_of_stops_loses_a_write_of_the_node_that_is_back_last(int managers, int workers)
    {
        var orders = ListOrders(managers + workers);
        foreach (var (seed, stops) in Spread(orders))
        {
            Simulate(seed, (managers, workers), stops, db =>
                [.. orders[db.Random.Below(orders.Count)].OrderBy(number => number == db.Primary.Number)]);
        }
    }

    [Fact]
    public void A_standby_that_forgets_its_stop_is_found_out()
    {
        var failure = Assert.Throws<InvalidOperationException>(() => Simulate(1, (1, 2), [1, 3, 2], db =>
        {
            foreach (var file in SimulatedNode.Volumes.Select(name => new VolumeStateFile($"{db.Nodes[2].Disk}/state", name)))
            {
                file.Load();
                file.Update(state => state with { StoppedNodes = [] });
            }

            return [1, 3, 2];
        }, Gaps[^1]));
        Assert.Contains("lacks a write", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_primary_without_a_leader_leaves_its_stop_with_the_standby()
    {
        using var db = new DatabaseLab(1, copies: 1) { MayFreeze = true };
        db.Rest();
        var primary = db.Primary;
        db.Lab.CutNode(primary.Number);
        db.Lab.Act(() => _ = primary.PrepareShutdownAsync());
        db.Lab.Until(_ => db.Volume.KnownStops.Count > 0, TimeSpan.FromSeconds(15), "the standby has told the leader");
        primary.PowerOff(); // before the last copy
        db.Lab.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal(primary.Id, db.Volume.Primary);
    }

    [Fact]
    public void A_standby_that_was_stopped_takes_over_from_a_primary_that_the_leader_has_seen_crash()
    {
        using var db = new DatabaseLab(1, copies: 1) { IsFaultless = false };
        db.Rest();
        var standby = db.Nodes.Single(node => node.Id == db.Volume.Standbys[0]);
        standby.ShutDown();
        db.Primary.PowerOff();
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        standby.Start();
        db.Lab.Until(_ => standby.Writers == 1, TimeSpan.FromMinutes(1), "the standby has taken over");
    }

    /// <summary>The default seeds take each case once, and a share of them takes cases from all over the list.</summary>
    private static IEnumerable<(ulong Seed, T Case)> Spread<T>(List<T> cases) =>
        Seeds.Take(cases.Count).Select(seed => (seed, cases[(int)(seed * 7 % (ulong)cases.Count)]));

    private static List<int[]> ListOrders(int nodes) => nodes == 0
        ? [[]]
        : [.. from rest in ListOrders(nodes - 1)
              from at in Enumerable.Range(0, nodes)
              select (int[])[.. rest[..at], nodes, .. rest[at..]]];

    private static void Simulate(
        ulong seed, (int Managers, int Workers) shape, int[] stops, Func<DatabaseLab, int[]> chooseStarts, TimeSpan? gap = null)
    {
        using var db = new DatabaseLab(seed, copies: 1, shape) { MayFreeze = true };
        try
        {
            db.Rest();
            db.Lab.RunFor(TimeSpan.FromMilliseconds(db.Random.Below(5000)));
            StopAll(db, stops, gap ?? Gaps[db.Random.Below(Gaps.Length)]);
            foreach (var number in chooseStarts(db))
            {
                db.Note($"start: {number}");
                db.Nodes[number - 1].Start();
                FollowQuorum(db);
                db.Lab.RunFor(TimeSpan.FromSeconds(50));
            }

            db.Rest();
            db.Lab.RunFor(TimeSpan.FromSeconds(1)); // each write checks that its task has all earlier ones
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"SIM_SEED={seed}, stops {string.Join(' ', stops)}: {failure.Message}\n{db.Describe()}", failure);
        }
    }

    private static void StopAll(DatabaseLab db, int[] order, TimeSpan gap)
    {
        var (waiting, stopping) = (new Queue<int>(order), new Dictionary<SimulatedNode, Task>());
        for (var due = db.Lab.Now; waiting.Count + stopping.Count > 0; db.Lab.RunFor(TimeSpan.FromMilliseconds(100)))
        {
            if ((db.Lab.Now >= due || stopping.Count == 0) && waiting.TryDequeue(out var number))
            {
                db.Note($"shut down: {number}");
                db.Lab.Act(() => stopping[db.Nodes[number - 1]] = db.Nodes[number - 1].PrepareShutdownAsync());
                due = db.Lab.Now + gap;
            }

            foreach (var (node, prepared) in stopping.Where(pair => pair.Value.IsCompleted).ToList())
            {
                Assert.Null(prepared.Exception);
                stopping.Remove(node);
                node.PowerOff();
                FollowQuorum(db);
            }
        }
    }

    private static void FollowQuorum(DatabaseLab db) =>
        db.Lab.RunManagers([.. db.Nodes.Take(db.Lab.Managers.Count).Where(node => node.HasDaemon).Select(node => node.Number)]);
}
