using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Simulation.Volumes.Nodes.PlacementLab;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>Services that run with or apart from others, through updates, drains and failovers.</summary>
public sealed class AffinityTests
{
    public static TheoryData<ulong> Seeds => [1, 2, 3];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Services_of_one_deploy_all_get_a_node_without_a_wait(ulong seed)
    {
        using var lab = new PlacementLab(seed, workers: 3);
        lab.Deploy(Spec("api", 5, apart: "batch"), Spec("batch", 2), Spec("a", with: "b"), Spec("b", 2, with: "cache"), Spec("cache"));
        lab.Pass(10, () => Assert.DoesNotContain(lab.Lab.State.Tasks.Scan(), task => task.Status.Err is not null));
        Assert.Equal((5, 2), (lab.NodesOf("api").Count, lab.NodesOf("batch").Count));
        Assert.Empty(lab.NodesOf("api").Intersect(lab.NodesOf("batch")));
        Assert.Equal(Enumerable.Repeat(lab.NodesOf("cache").Single(), 3), [.. lab.NodesOf("a"), .. lab.NodesOf("b")]);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Replicas_stay_through_an_update_of_their_service_and_follow_its_move_without_a_gap(ulong seed)
    {
        using var lab = new PlacementLab(seed, workers: 3);
        var cache = Spec("cache");
        lab.Deploy(cache, Spec("web", 3, with: "cache"));
        lab.Pass(10);
        var (first, tasks) = (lab.NodesOf("cache").Single(), lab.Tasks("web").Select(task => task.Id).ToList());

        lab.Deploy(cache with { TaskTemplate = cache.TaskTemplate with { ForceUpdate = 1 } });
        lab.Pass(20);
        Assert.Equal(tasks, lab.Tasks("web").Select(task => task.Id));

        Placement elsewhere = new() { Constraints = [$"node.id!=node-{first}"] };
        lab.Deploy(cache with { TaskTemplate = cache.TaskTemplate with { Placement = elsewhere } });
        lab.Pass(20, () => Assert.True(lab.NodesOf("web").Count >= 3));
        var second = lab.NodesOf("cache").Single();
        Assert.NotEqual(first, second);
        Assert.Equal([second, second, second], lab.NodesOf("web"));

        lab.Lab.SetAvailability(second, NodeAvailability.Drain);
        lab.Pass(20, () => Assert.True(lab.NodesOf("web").Count >= 3));
        Assert.Equal(Enumerable.Repeat(9 - first - second, 4), [.. lab.NodesOf("web"), .. lab.NodesOf("cache")]);
    }

    [Fact]
    public void While_the_other_service_has_no_task_replicas_run_on_and_a_new_one_says_why_it_waits()
    {
        using var lab = new PlacementLab(1, workers: 2);
        lab.Deploy(Spec("cache"), Spec("web", with: "cache"));
        lab.Pass(10);
        lab.Deploy(Spec("cache", 0), Spec("web", 2, with: "cache"));
        lab.Pass(60);
        Assert.Single(lab.NodesOf("web"));
        Assert.Contains("placement not satisfied on 2 nodes: with cache, which has no task on any node", lab.WaitOf("web"));

        lab.Deploy(Spec("cache"));
        lab.Pass(20);
        Assert.Equal([.. lab.NodesOf("cache"), .. lab.NodesOf("cache")], lab.NodesOf("web"));
    }

    [Fact]
    public void Apart_also_keeps_the_named_service_away_as_predicted_and_its_removal_frees_that_at_once()
    {
        using var lab = new PlacementLab(1, workers: 2);
        lab.Deploy(Spec("web", 2, apart: "batch"), Spec("batch"));
        lab.Pass(10);
        var lost = lab.NodesOf("batch").Single();
        var predicted = Assert.Single(lab.PredictLoss(lost).Tasks);
        lab.PowerOff(lost);
        lab.Pass(60);
        Assert.Empty(lab.NodesOf("batch"));
        Assert.Contains("placement not satisfied on 1 node: apart from web", lab.WaitOf("batch"));
        Assert.Equal((WhatIfTaskOutcome.Waits, lab.WaitOf("batch")), (predicted.Outcome, predicted.Reason));

        lab.Deploy(Spec("web", 2) with { TaskTemplate = new() { ContainerSpec = new() { Image = "app:1", Orch = new() } } });
        lab.Pass(20);
        Assert.Single(lab.NodesOf("batch"));
    }

    [Fact]
    public void A_new_rule_that_no_node_satisfies_stops_nothing_and_does_not_block_the_other_service()
    {
        using var lab = new PlacementLab(1, workers: 2);
        lab.Deploy(Spec("web", 2), Spec("batch", 2));
        lab.Pass(10);
        lab.Deploy(Spec("web", 2, apart: "batch"));
        lab.Pass(10);
        lab.Deploy(Spec("batch", 3));
        lab.Pass(60);
        Assert.Equal((2, 3), (lab.NodesOf("web").Count, lab.NodesOf("batch").Count));
        Assert.Contains("apart from batch", lab.WaitOf("web"));
    }

    [Theory]
    [InlineData("db", "app")]
    [InlineData("app", "db")]
    public void After_a_drain_and_a_failover_the_two_are_together_whichever_of_them_has_the_volume(string leader, string follower)
    {
        using var lab = new PlacementLab(1, workers: 4);
        lab.Deploy(
            Spec(leader, volume: leader == "db" ? "copies=1" : null),
            Spec(follower, with: leader, volume: leader == "db" ? null : "copies=1"));
        lab.Pass(30);
        Assert.Empty(lab.VolumeProblemLines);
        foreach (var leave in (Action<int>[])[node => lab.Lab.SetAvailability(node, NodeAvailability.Drain), lab.PowerOff])
        {
            var former = Number(lab.Volume.Primary);
            leave(former);
            lab.Pass(120);
            Assert.NotEqual(former, Number(lab.Volume.Primary));
            Assert.Equal(Enumerable.Repeat(Number(lab.Volume.Primary), 2), [.. lab.NodesOf("db"), .. lab.NodesOf("app")]);
        }
    }

    [Fact]
    public void A_standby_leaves_the_node_of_a_service_that_is_apart_so_that_the_failover_works()
    {
        using var lab = new PlacementLab(1, workers: 3);
        lab.Deploy(Spec("db", volume: "copies=1"));
        lab.Pass(30);
        var (taken, batch) = (lab.Volume.Standbys.Single(), Spec("batch", apart: "db"));
        lab.Deploy(batch with { TaskTemplate = batch.TaskTemplate with { Placement = new() { Constraints = [$"node.id=={taken}"] } } });
        lab.Pass(60);
        var standby = Number(lab.Volume.Standbys.Single());
        Assert.NotEqual(Number(taken), standby);

        lab.PowerOff(Number(lab.Volume.Primary));
        lab.Pass(90);
        Assert.Equal([standby], lab.NodesOf("db"));
    }

    [Theory]
    [InlineData("batch", "db")]
    [InlineData("db", "batch")]
    public void A_drain_avoids_the_standby_of_a_service_that_is_apart_while_there_is_another_node(string owner, string named)
    {
        using var lab = new PlacementLab(1, workers: 4);
        var batch = Spec("batch", apart: owner == "batch" ? named : null);
        lab.Deploy(Spec("db", volume: "copies=1", apart: owner == "db" ? named : null), batch);
        lab.Pass(30);
        var (standby, first) = (Number(lab.Volume.Standbys.Single()), lab.NodesOf("batch").Single());
        var spare = Enumerable.Range(2, 4).Except([standby, first, Number(lab.Volume.Primary)]).Single();
        var filler = Spec("filler", 2);
        Placement onSpare = new() { Constraints = [$"node.id==node-{spare}"] };
        lab.Deploy(filler with { TaskTemplate = filler.TaskTemplate with { Placement = onSpare } });

        Drain(first);
        Assert.Equal((spare, standby), (lab.NodesOf("batch").Single(), Number(lab.Volume.Standbys.Single())));
        Assert.Empty(lab.VolumeProblemLines);

        Drain(spare);
        Assert.Equal([standby], lab.NodesOf("batch"));
        Assert.Matches("it runs batch, which is apart from db.*orch service update --force batch", Assert.Single(lab.VolumeProblemLines));

        lab.Lab.SetAvailability(first, NodeAvailability.Active);
        lab.Deploy(batch with { TaskTemplate = batch.TaskTemplate with { ForceUpdate = 1 } });
        lab.Pass(60);
        Assert.Empty(lab.VolumeProblemLines);

        void Drain(int node)
        {
            lab.Lab.SetAvailability(node, NodeAvailability.Drain);
            lab.Pass(60);
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Through_random_changes_services_that_are_apart_never_share_a_node(ulong seed)
    {
        using var lab = new PlacementLab(seed, workers: 4);
        lab.Deploy(Spec("db", volume: "copies=1"), Spec("web", 2, with: "db", apart: "batch"), Spec("batch", 2, apart: "db"));
        for (var i = 0; i < 25; i++)
        {
            var (node, batch) = (2 + lab.Random.Below(4), Spec("batch", (ulong)lab.Random.Below(4), apart: "db"));
            if (lab.Random.Chance(50))
                lab.Lab.SetAvailability(node, lab.Random.Chance(50) ? NodeAvailability.Drain : NodeAvailability.Active);
            else
                lab.Deploy(batch with { TaskTemplate = batch.TaskTemplate with { ForceUpdate = (ulong)lab.Random.Below(2) } });
            lab.Pass(lab.Random.Below(15), () => Assert.Empty(Occupied("batch").Intersect([.. Occupied("web"), .. Occupied("db")])));
        }

        Enumerable.Range(2, 4).ToList().ForEach(node => lab.Lab.SetAvailability(node, NodeAvailability.Active));
        lab.Pass(120);
        Assert.Equal(Enumerable.Repeat(Number(lab.Volume.Primary), 3), [.. lab.NodesOf("db"), .. lab.NodesOf("web")]);

        IEnumerable<NodeId> Occupied(string service) => lab.Tasks(service).Where(t => t.IsLive && t.OccupiesNode).Select(t => t.NodeId);
    }
}
