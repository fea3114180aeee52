using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Rebalancing;

/// <summary>The choice of the moves.</summary>
public sealed class RebalancePlanTests
{
    private static readonly Placement OverZones =
        new() { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.labels.zone" } }] };

    [Fact]
    public void A_new_node_gets_its_share_with_the_fewest_moves()
    {
        var scene = new PlacementScene(2);
        scene.Run(Scene.Spec("web", 6));
        Assert.Empty(scene.Preview().Moves);
        scene.Join(3);
        var preview = scene.Preview();
        Assert.Equal(["host-1>host-3", "host-2>host-3"],
            preview.Moves.Select(m => $"{m.FromName}>{m.ToName}").Order(StringComparer.Ordinal));
        Assert.Equal("host-1 had 3 of its tasks, host-3 had 0", preview.Moves[0].Reason);
        Assert.Equal([new("host-1", 3, 2), new("host-2", 3, 2), new("host-3", 0, 2)], preview.Nodes);
    }

    [Fact]
    public void Services_of_one_replica_are_spread_by_the_totals_of_the_nodes()
    {
        var scene = new PlacementScene(1);
        scene.Run([.. Enumerable.Range(1, 6).Select(i => Scene.Spec($"s{i}"))]);
        scene.Join(2, 3);
        Assert.Equal([2, 2, 2], scene.Preview().Nodes.Select(node => node.After));
        Assert.Equal(4, scene.Preview().Moves.Count);
    }

    [Fact]
    public void No_move_parts_services_that_run_together_or_joins_those_that_are_apart()
    {
        var scene = new PlacementScene(2);
        scene.Run(
            Scene.Spec("cache"), State.PeerAdmissionTests.Placed("web", "cache", null, 4), Scene.Spec("api", 4),
            State.PeerAdmissionTests.Placed("batch", null, "api", 4));
        scene.Join(3);
        var preview = scene.Preview();
        Assert.Contains(Assert.Single(preview.Moves.Select(move => move.ServiceName).Distinct()), (string[])["api", "batch"]);
        Assert.StartsWith("service web runs with it", preview.Stays.Single(stay => stay.ServiceName == "cache").Reason);
        Assert.EndsWith("placement not satisfied on 1 node: with cache", preview.Stays.Single(stay => stay.ServiceName == "web").Reason);
    }

    [Fact]
    public void Zones_count_before_nodes()
    {
        var scene = new PlacementScene(3);
        foreach (var node in new[] { 1, 2, 3 })
            scene.SetZone(node, "a");
        scene.Run(Placed(Scene.Spec("web", 6), OverZones));
        scene.Join(4);
        scene.SetZone(4, "b");
        Assert.Equal("node.labels.zone=a had 6 of its tasks, node.labels.zone=b had 0", scene.Preview().Moves[0].Reason);
        Assert.Equal([1, 1, 1, 3], scene.Preview().Nodes.Select(node => node.After));
    }

    [Fact]
    public void Constraints_and_reservations_hold_and_the_preview_names_them()
    {
        var scene = new PlacementScene(2);
        scene.Run(Placed(Scene.Spec("near", 4), new() { Constraints = ["node.hostname!=host-3"] }), Reserving(Scene.Spec("large", 4), 400));
        var small = Scene.NodeOf(3);
        small = small with { Description = small.Description! with { Resources = new() { MemoryBytes = 300L << 20 } } };
        scene.Do(new JoinNode(small) { At = scene.Scene.Now });
        var preview = scene.Preview();
        Assert.Empty(preview.Moves);
        Assert.Collection(preview.Stays,
            stay => Assert.Contains("insufficient resources", stay.Reason, StringComparison.Ordinal),
            stay => Assert.Contains("node.hostname!=host-3", stay.Reason, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("owned", "it has data in volume", true)]
    [InlineData("stop-first", "its update order is stop-first", true)]
    [InlineData("member", "member of a set", true)]
    [InlineData("shared name", "shares volume data with other tasks", false)]
    [InlineData("anonymous", "cannot copy (anonymous)", false)]
    [InlineData("bind", "writes to /srv", false)]
    [InlineData("no restart", "restart condition is none", false)]
    public void Tasks_with_data_or_without_a_second_run_stay(string kind, string reason, bool movesWithData)
    {
        var (scene, spec) = (new PlacementScene(1), Scene.Spec("db", 2));
        scene.Run(kind switch
        {
            "owned" => Mounting(spec, "data-{{.Task.Slot}}"),
            "stop-first" => spec with { UpdateConfig = new() { Order = "stop-first" } },
            "member" => With(spec, task => task with { ContainerSpec = task.ContainerSpec! with { Hostname = "db-{{.Task.Slot}}" } }),
            "shared name" => Mounting(spec, "data"),
            "anonymous" => Mounting(spec, ""),
            "bind" => Mounting(spec, "/srv", "bind"),
            _ => With(spec, task => task with { RestartPolicy = new() { Condition = RestartCondition.None } }),
        });
        scene.Join(2);
        Assert.Empty(scene.Preview().Moves);
        Assert.Contains(reason, Assert.Single(scene.Preview().Stays).Reason, StringComparison.Ordinal);
        Assert.Equal(movesWithData ? 1 : 0, scene.Preview(withData: true).Moves.Count);
    }

    [Fact]
    public void Jobs_host_ports_updates_and_the_tasks_of_paused_nodes_stay()
    {
        var scene = new PlacementScene(1);
        scene.Run(
            Scene.Spec("job") with { Mode = new() { ReplicatedJob = new() { MaxConcurrent = 3, TotalCompletions = 3 } } },
            Scene.Publishing(Scene.Spec("edge"), new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" }),
            Scene.Spec("web", 4));
        scene.Join(2);
        scene.SetNode(1, spec => spec with { Availability = NodeAvailability.Pause });
        Assert.Empty(scene.Preview().Moves);
        scene.SetNode(1, spec => spec with { Availability = NodeAvailability.Active });
        scene.Scene.Update(scene.Named("web").Id, spec => Scene.WithImage(spec, "web:2"));
        scene.Pass(1);
        Assert.Empty(scene.Preview(withData: true).Moves);
        Assert.Equal([("edge", false), ("web", true)], scene.Preview().Stays.Select(stay => (stay.ServiceName, stay.IsTemporary)));
    }

    [Fact]
    public void One_run_has_a_bounded_number_of_moves()
    {
        var scene = new PlacementScene(1);
        scene.Scene.Create(Scene.Spec("web", 2100));
        for (var decision = scene.Scene.Plan(); decision.Commands.Count > 0; decision = scene.Scene.Plan())
            scene.Do(new Turn(decision.Commands) { At = scene.Scene.Now });
        var running = scene.Scene.Tasks.Select(
            task => new NodeReport(task.NodeId, [new() { TaskId = task.Id, Status = new() { State = TaskState.Running } }]));
        scene.Do(new ReportTasks([.. running]) { At = scene.Scene.Now });
        scene.Join(2);
        Assert.Equal((RebalancePlan.MaxMoves, true), (scene.Preview().Moves.Count, scene.Preview().IsPartial));
    }

    [Fact]
    public void Each_move_lowers_the_potential_and_the_runs_end_without_a_gap_in_any_service()
    {
        for (ulong seed = 1; seed <= 12; seed++)
        {
            var (random, scene) = (new SeededRandom(seed), new PlacementScene(2));
            scene.Run([.. Enumerable.Range(0, 5).Select(i => Placed(
                Reserving(Scene.Spec($"s{i}", 1 + (ulong)random.Below(5)), 40 * random.Below(3)), random.Chance(40) ? OverZones : new()))]);
            scene.Join([.. Enumerable.Range(3, 1 + random.Below(3))]);
            foreach (var node in Enumerable.Range(1, scene.State.Nodes.Count))
                scene.SetZone(node, $"{random.Below(3)}");
            for (var runs = 0; scene.Preview().Moves is [_, ..] moves; runs++)
            {
                Assert.True(runs < 3, $"seed {seed} does not converge");
                var placed = scene.Scene.Tasks.Where(task => task.Status.State == TaskState.Running).ToDictionary(task => task.Id);
                foreach (var move in moves)
                {
                    var before = Potential(scene, placed.Values);
                    placed[move.TaskId] = placed[move.TaskId] with { NodeId = move.To };
                    Assert.True(Potential(scene, placed.Values).AsSpan().SequenceCompareTo(before) < 0, $"seed {seed}: {move}");
                }

                scene.Begin();
                scene.Finish();
                Assert.All(scene.Moves, move => Assert.Equal(RebalanceMoveState.Done, move.State));
                Assert.All(scene.State.Services.Values,
                    s => Assert.Equal((int)s.Spec.Mode.Replicated!.Replicas!, scene.MinServing(s.Spec.Name)));
            }
        }
    }

    /// <summary>The sums of squares of the plan's remarks, stated without the plan.</summary>
    private static int[] Potential(PlacementScene scene, IEnumerable<ServiceTask> tasks)
    {
        var ofServices = tasks.GroupBy(task => task.ServiceId).OrderBy(own => own.Key).SelectMany(own => (int[])
        [
            Squares(own, task => task.Spec.Placement!.Preferences.Count > 0 ? scene.State.Nodes[task.NodeId].Spec.Labels["zone"] : ""),
            Squares(own, task => task.NodeId.Value),
        ]);
        return [.. ofServices, Squares(tasks, task => task.NodeId.Value)];

        static int Squares(IEnumerable<ServiceTask> some, Func<ServiceTask, string> group) =>
            some.CountBy(group, StringComparer.Ordinal).Sum(count => count.Value * count.Value);
    }
}
