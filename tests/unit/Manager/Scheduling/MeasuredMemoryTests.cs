using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Rebalancing;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary>Three nodes of 1 GiB, on which placement leaves 102 MiB free. Figures are in MiB.</summary>
public sealed class MeasuredMemoryTests
{
    private readonly PlacementScene scene = new(3);

    [Fact]
    public void A_lost_nodes_task_goes_to_the_node_with_memory_and_not_to_the_one_with_the_fewest_tasks()
    {
        DeployDatabaseAndWorker();
        Lose(3);
        Assert.Equal([1, 0], scene.Spread("worker")[..2]);
    }

    [Fact]
    public void Displaced_tasks_count_on_their_new_nodes_before_those_measure_them()
    {
        RunOn(3, [.. Enumerable.Range(1, 10).Select(i => Scene.Spec($"s{i}"))]);
        RunOn(2, Scene.Spec("small", 20));
        Use([("small", 1), .. Enumerable.Range(1, 10).Select(i => ($"s{i}", 100L))]);
        Offer(750, 750, 1000);
        Lose(3);
        Assert.Equal([6, 24], scene.Spread()[..2]);
    }

    [Fact]
    public void A_task_that_fits_nowhere_runs_where_the_least_is_lacking()
    {
        DeployDatabaseAndWorker();
        Use(("worker", 950));
        Lose(3);
        Assert.Equal([1, 0], scene.Spread("worker")[..2]);
    }

    [Fact]
    public void A_new_service_avoids_a_node_whose_memory_other_programs_have()
    {
        Offer(60, 900, 900);
        scene.Run(Scene.Spec("web", 4));
        Assert.Equal([0, 2, 2], scene.Spread());
    }

    [Fact]
    public void A_new_service_does_not_go_entirely_to_the_last_node_with_a_little_memory()
    {
        Offer(90, 150, 20);
        scene.Run(Scene.Spec("web", 9));
        Assert.Equal([3, 3, 3], scene.Spread());
    }

    [Fact]
    public void A_service_that_needs_next_to_nothing_is_spread_over_full_nodes_too()
    {
        scene.Run(Scene.Spec("web"));
        Use(("web", 2));
        Offer(60, 60, 900);
        Scale("web", 3);
        Assert.Equal([1, 1, 1], scene.Spread());
    }

    [Fact]
    public void A_node_without_a_measurement_gets_its_share()
    {
        Offer(900, 900);
        scene.Run(Scene.Spec("web"));
        Use(("web", 100));
        Scale("web", 6);
        Assert.Equal([2, 2, 2], scene.Spread());
    }

    [Fact]
    public void A_reservation_counts_until_a_task_uses_more()
    {
        Offer(900, 900, 900);
        RunOn(1, Reserving(Scene.Spec("reserves"), 700));
        RunOn(2, Reserving(Scene.Spec("exceeds"), 20));
        RunOn(3, Scene.Spec("small", 5));
        Use(("reserves", 1), ("exceeds", 700), ("small", 1));
        scene.Run(Reserving(Scene.Spec("new"), 200));
        Assert.Equal([0, 0, 1], scene.Spread("new"));
    }

    [Theory, InlineData("stop-first", 1), InlineData("start-first", 0)]
    public void An_old_task_leaves_its_memory_to_a_successor_that_starts_after_it(string order, int onFirst)
    {
        scene.Run(Scene.Spec("web") with { UpdateConfig = new() { Order = order } });
        RunOn(2, Scene.Spec("small", 2));
        Use(("web", 500), ("small", 1));
        Offer(900, 900, 100);
        var web = scene.Named("web");
        Assert.Null(scene.Do(new UpdateService(web.Id, web.Version.Index, Scene.WithImage(web.Spec, "web:2")) { At = scene.Scene.Now }));
        scene.Pass(10);
        Assert.Equal([onFirst, 1 - onFirst, 0], scene.Spread("web"));
    }

    [Fact]
    public void With_memory_everywhere_the_measurements_change_no_placement()
    {
        Assert.Equal(Place(new(7), isMeasured: false), Place(new(7), isMeasured: true));

        static string[] Place(PlacementScene cluster, bool isMeasured)
        {
            foreach (var node in Enumerable.Range(1, 7))
                cluster.SetZone(node, $"z{node % 3}");
            Placement zones = new() { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.labels.zone" } }] };
            cluster.Run(Scene.Spec("a", 5), Placed(Scene.Spec("b", 9), zones), Scene.Spec("c", 2));
            cluster.Do(new RecordMeasurements
            {
                At = cluster.Scene.Now,
                Nodes = [.. Enumerable.Range(1, isMeasured ? 7 : 0).Select(n => Node(n, 1000 + (n * 500)))],
                Services = [.. cluster.State.Services.Keys.Select(id => new MeasuredService(id, 90 << 20))],
            });
            cluster.Cut(1);
            cluster.Cut(2);
            cluster.Pass(40);
            return [.. cluster.Scene.Tasks.Where(task => task.IsServing).Select(t => $"{t.ServiceName}.{t.Slot} {t.NodeId}").Order()];
        }
    }

    [Fact]
    public void A_placement_reads_the_tasks_of_no_more_nodes_in_a_large_cluster_than_in_a_small_one()
    {
        Assert.Equal(CountReads(4), CountReads(40));

        static double CountReads(int nodes)
        {
            var (cluster, reads) = (new PlacementScene(nodes), new Counter());
            cluster.Run(Scene.Spec("old", (ulong)nodes * 3));
            cluster.Do(new RecordMeasurements { At = Scene.Start, Nodes = [.. Enumerable.Range(1, nodes).Select(n => Node(n, 900))] });
            var state = cluster.State with { Tasks = cluster.State.Tasks with { Reads = reads } };
            var task = cluster.Scene.Tasks[0] with { Id = new("new"), NodeId = default, Slot = 999, Status = new() };
            Assert.IsType<PlaceTasks>(SchedulePlan.Plan(state, [task], cluster.Scene.Now).Commands.Single());
            return reads.Value;
        }
    }

    [Fact]
    public void A_drain_moves_a_volume_to_the_node_with_memory_for_its_task()
    {
        RunOn(3, Mounting(Scene.Spec("db"), "data"), Mounting(Scene.Spec("other"), "more"));
        RunOn(2, Scene.Spec("small", 4));
        Use(("db", 500), ("other", 500), ("small", 1));
        Offer(900, 900, 1200);
        scene.SetNode(3, spec => spec with { Availability = NodeAvailability.Drain });
        scene.Pass(15);
        Assert.Equal([1, 5, 0], scene.Spread());
    }

    [Fact]
    public void A_new_standby_is_on_a_node_that_has_memory_for_the_task()
    {
        Offer(900, 300, 900);
        scene.Run(Reserving(Mounting(Scene.Spec("db"), "data", "volume", (VolumeLabels.Copies, "1")), 400));
        Assert.Equal([Id(3)], scene.State.Volumes["data"].Standbys);
    }

    [Fact]
    public void A_rebalancing_moves_no_task_into_a_shortage()
    {
        RunOn(1, Scene.Spec("web", 6));
        Use(("web", 100));
        Offer(900, 250, 120);
        Assert.Equal([Id(2)], scene.Preview().Moves.Select(move => move.To));

        Offer(900, 120, 120);
        Assert.EndsWith("too little free memory on 1 node", Assert.Single(scene.Preview().Stays).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_planned_move_is_skipped_when_its_target_has_lost_the_memory()
    {
        RunOn(1, Scene.Spec("web", 2));
        Use(("web", 100));
        scene.Begin();
        Offer(900, 120, 120);
        scene.Finish();
        Assert.Equal([2, 0, 0], scene.Spread());
    }

    [Theory, InlineData(400, false), InlineData(950, true)]
    public async Task A_prediction_notes_a_lack_of_memory_and_keeps_its_verdict(long worker, bool isNoted)
    {
        DeployDatabaseAndWorker();
        Use(("worker", worker));
        ManagersView managers = new(Id(1), Id(1), [new(new(1), Id(1), Votes: true, Reachable: true)]);
        var report = await WhatIfRun.PredictAsync(
            new(scene.State, scene.Scene.Now, scene.Scene.Ids), new() { Lost = [Id(3)] }, managers, TestContext.Current.CancellationToken);
        Assert.Equal((WhatIfVerdict.Survives, "host-1"), (report.Verdict, Assert.Single(report.Tasks).To));
        Assert.Equal(isNoted, report.Findings[0].Message
            == "worker would probably run out of memory on host-1: its tasks use up to 950 MiB each, so tasks there may be killed");
    }

    [Fact]
    public void The_measurements_go_with_their_node_and_their_service()
    {
        scene.Run(Scene.Spec("web"));
        var late = new RecordMeasurements { At = Scene.Start, Nodes = [Node(3, 900)], Services = [new(scene.Named("web").Id, 1)] };
        scene.Do(late);
        Assert.Null(scene.Do(new RemoveNode(Id(3), Force: true) { At = scene.Scene.Now }));
        Assert.Null(scene.Do(new RemoveService(scene.Named("web").Id) { At = scene.Scene.Now }));
        scene.Pass(3);
        scene.Do(late);
        Assert.Equal((0, 0), (scene.State.MeasuredNodes.Count, scene.State.MeasuredServices.Count));
    }

    private static MeasuredNode Node(int number, long memory) => new(Id(number), memory << 20, 1L << 30, 1 << 20);

    private void DeployDatabaseAndWorker()
    {
        RunOn(1, Scene.Spec("small", 3));
        RunOn(2, Scene.Spec("db"));
        RunOn(3, Scene.Spec("worker"));
        Use(("small", 1), ("db", 600), ("worker", 400));
        Offer(900, 900, 900);
    }

    private void RunOn(int node, params ServiceSpec[] specs)
    {
        SetOthers(NodeAvailability.Pause);
        scene.Run(specs);
        SetOthers(NodeAvailability.Active);

        void SetOthers(NodeAvailability availability)
        {
            foreach (var other in Enumerable.Range(1, 3).Where(other => other != node))
                scene.SetNode(other, spec => spec with { Availability = availability });
        }
    }

    private void Offer(params long[] memory) =>
        scene.Do(new RecordMeasurements { At = scene.Scene.Now, Nodes = [.. memory.Select((own, i) => Node(i + 1, own))] });

    private void Use(params (string Service, long Memory)[] peaks) => scene.Do(new RecordMeasurements
    {
        At = scene.Scene.Now, Services = [.. peaks.Select(peak => new MeasuredService(scene.Named(peak.Service).Id, peak.Memory << 20))],
    });

    private void Scale(string service, ulong replicas)
    {
        Assert.Null(scene.Do(WhatIfScenario.Scale(scene.Named(service), replicas, scene.Scene.Now)));
        scene.Pass(5);
    }

    private void Lose(int node)
    {
        scene.Cut(node);
        scene.Pass(40);
    }
}
