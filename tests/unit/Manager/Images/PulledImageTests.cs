using Orchestrator.Manager.Images;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using static Orchestrator.Tests.Unit.Manager.Rebalancing.PlacementScene;

namespace Orchestrator.Tests.Unit.Manager.Images;

public sealed class PulledImageTests : ImageScene
{
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = "x" };

    private NodeId Runner => State.Tasks.Scan().Single(task => task.DesiredState == TaskState.Running).NodeId;

    private List<NodeId> Holders => [.. ImageHolders.Ready(State, State.Images[One]).Select(node => node.Id)];

    [Fact]
    public void The_node_of_a_task_and_one_more_have_the_image_also_after_a_loss()
    {
        Deploy(Scene.Spec("app", 1), One);
        Update(One, Ann);
        Pass(4);
        var (spare, request) = Assert.Single(Fetches);
        Assert.Equal([Runner, spare], Holders);
        Assert.Equal(new(One) { IsCopy = true }, request);

        Cluster.Cut(Number(spare));
        Pass(4);
        Assert.Equal(2, Holders.Count);
    }

    [Fact]
    public void In_a_large_cluster_the_node_of_the_task_is_still_the_first_candidate()
    {
        Cluster = new(200);
        foreach (var node in (int[])[1, 50, 100, 150, 200])
            Cluster.SetZone(node, "a");
        var spec = Scene.WithImage(Placed(Scene.Spec("app", 5), new() { Constraints = ["node.labels.zone == a"] }), One);
        Cluster.Run(spec);

        var unplaced = spec with { TaskTemplate = spec.TaskTemplate with { Placement = null } };
        var candidates = Assert.Single(PulledImagePlan.ListShortages(State, new(One), [unplaced])).Candidates;
        Assert.Equal(3, candidates.Intersect(State.Tasks.Scan().Select(task => task.NodeId)).Count());
    }

    [Fact]
    public void The_candidates_for_a_copy_are_chosen_without_reading_all_tasks_of_a_large_service()
    {
        Cluster = new(100);
        var spec = Scene.WithImage(Scene.Spec("app", 1000), One);
        Cluster.Run(spec);

        var counted = State with { Tasks = State.Tasks with { Reads = new() } };
        Assert.Equal(3, Assert.Single(PulledImagePlan.ListShortages(counted, new(One), [spec])).Candidates.Count);
        Assert.InRange(counted.Tasks.Reads!.Value, 1, 200);
    }

    [Fact]
    public void The_copy_waits_for_a_task_that_is_pulling_the_image()
    {
        Cluster.Fault = _ => TaskState.Preparing;
        Deploy(Scene.Spec("app", 1), One);
        Pass(30);
        Assert.Empty(Fetches);

        Cluster.Fault = _ => null;
        Cluster.Pass(5);
        Pass(4);
        Assert.Equal((Runner, 2), (Holders[0], Holders.Count));
    }

    [Fact]
    public void A_service_without_tasks_gets_its_image_with_the_stored_login_and_an_earlier_version_asks_no_registry()
    {
        Deploy(Scene.Spec("app", 0), Two);
        Update(One, Ann);
        Pass(4);
        Assert.Equal([(One, "ann"), (One, null)], Fetches.Select(fetch => (fetch.Request.Image, fetch.Request.Login?.Username)));
    }

    [Fact]
    public void Only_nodes_that_could_run_the_image_take_it_and_only_they_may_get_it_from_a_worker()
    {
        Cluster.SetNode(1, spec => spec with { Availability = NodeAvailability.Drain });
        Cluster.SetZone(1, "a");
        Cluster.SetZone(2, "a");
        Deploy(Placed(Scene.Spec("app", 1), new() { Constraints = ["node.labels.zone == a"] }), One);
        Pass(70);
        Assert.Equal([Id(2)], Holders);
        Assert.Empty(ImageProblems.List(State));

        Cluster.SetZone(3, "a");
        Assert.Equal(Id(2), Assert.Single(ImageSourcePlan.Locate(State, new(One, Id(3)))!.Peers).Node);
        Assert.Null(ImageSourcePlan.Locate(State, new(One, Id(4))));
        Pass(4);
        Assert.Equal([Id(2), Id(3)], Holders);
    }

    [Fact]
    public void Each_architecture_gets_two_copies_and_a_node_is_sent_only_to_its_own()
    {
        Deploy(Scene.Spec("app", 1), One);
        Pass(4);
        foreach (var node in Enumerable.Range(5, 3).Select(number => Scene.NodeOf(number)))
        {
            var arm = node with { Description = node.Description! with { Platform = new() { Os = "linux", Architecture = "aarch64" } } };
            Assert.Null(Cluster.Do(new JoinNode(arm) { At = Cluster.Scene.Now }));
        }

        Assert.Empty(ImageSourcePlan.Locate(State, new(One, Id(5)))!.Peers);
        Pass(4);
        Assert.Equal((2, 2), (Holders.Count(node => Number(node) < 5), Holders.Count(node => Number(node) >= 5)));
    }

    [Fact]
    public async Task A_copy_that_no_node_can_take_is_a_problem_and_a_prediction_counts_no_registry()
    {
        Fault = (_, _) => "the disk is full";
        Deploy(Scene.Spec("app", 1), One);
        Pass(4);
        var only = $"the image app:1@sha256:111111111111 is only on host-{Number(Runner)}";
        Assert.Contains("so a failover needs its registry", Assert.Single(ImageProblems.List(State)).Message, StringComparison.Ordinal);
        Assert.Equal([$"app could start a task only with its registry: {only}"], await PredictAsync(Runner, WhatIfVerdict.Degraded));

        Update(One, Ann);
        Assert.Equal(
            [$"app could start a task only with a valid login at its registry: {only}"], await PredictAsync(Runner, WhatIfVerdict.Fails));

        Fault = (_, _) => null;
        Pass(60);
        Assert.Empty(ImageProblems.List(State));
        Assert.Empty(await PredictAsync(Runner, WhatIfVerdict.Fails));
    }

    [Fact]
    public void A_single_node_and_a_name_without_a_digest_get_no_copy_and_no_problem()
    {
        Deploy(Scene.Spec("tagged", 1), "app:1");
        Pass(70);
        Assert.Empty(State.Images);

        Cluster = new(1);
        Work = new();
        Deploy(Scene.Spec("app", 1), One);
        Pass(70);
        Assert.Empty(Fetches);
        Assert.Empty(ImageProblems.List(State));
    }

    [Fact]
    public void The_record_of_a_deploys_pull_waits_a_minute_for_its_service()
    {
        Settle();
        Cluster.Do(new RecordImages { At = Cluster.Scene.Now, Observations = [new(One, Id(2)) { Held = new(One, "sha256:id") }] });
        Pass(50);
        Assert.Equal([Id(2)], Holders);
        Pass(15);
        Assert.Empty(State.Images);
    }

    [Fact]
    public void One_node_pulls_and_each_node_that_has_the_image_serves_four_more()
    {
        Cluster = new(9) { Fault = _ => TaskState.Preparing };
        Cluster.SetNode(1, spec => spec with { Availability = NodeAvailability.Drain });
        Cluster.Run(Scene.WithImage(Scene.Spec("app", 8), One));
        var workers = Enumerable.Range(2, 8).Select(Id).ToList();
        Assert.Equal(Enumerable.Range(0, 8), workers.Select(PositionOf).Order());

        var first = workers.Single(node => PositionOf(node) == 0);
        Cluster.Cut(Number(first));
        workers.Remove(first);
        var second = workers.Single(node => PositionOf(node) == 0);

        Cluster.Fault = task => task.NodeId == second ? TaskState.Starting : TaskState.Preparing;
        Cluster.Pass(1);
        workers.Remove(second);
        Assert.Equal([0, 0, 0, 0, 1, 2], workers.Select(PositionOf).Order());
        Assert.All(workers, node => Assert.Equal(second, Assert.Single(ImageSourcePlan.Locate(State, new(One, node))!.Peers).Node));

        int PositionOf(NodeId node) => ImageSourcePlan.Locate(State, new(One, node))!.Position;
    }
}
