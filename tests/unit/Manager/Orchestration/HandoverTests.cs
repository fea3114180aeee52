using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>A serving task stops only when the one that follows it is prepared.</summary>
public sealed class HandoverTests
{
    public static MatrixTheoryData<string, string> Shortages =>
        new(["stop-first", "start-first"], ["none", "host port", "memory", "max replicas", "volume", "global"]);

    [Theory]
    [MemberData(nameof(Shortages))]
    public void An_image_that_cannot_be_pulled_stops_nothing_and_a_good_one_still_gets_its_turn(string order, string shortage)
    {
        var web = new DeployScene();
        web.Run(Lacking(shortage) with { UpdateConfig = new() { Order = order } });
        var old = Assert.Single(web.Serving);

        web.Deploy("missing");
        Assert.Equal((UpdateState.Paused, old.Id), (web.State, Assert.Single(web.Serving).Id));

        web.Deploy("web:2");
        Assert.Equal((UpdateState.Completed, "web:2"), (web.State, web.Images));
        Assert.Equal(order == "start-first" && shortage == "none" ? 2 : 1, web.Seen.MaxRunning);
    }

    [Fact]
    public void A_version_that_needs_the_memory_of_two_old_tasks_evicts_them_only_when_it_is_prepared()
    {
        var web = new DeployScene();
        web.Run(Reserving(Scene.Spec("web", 3), 330));

        web.Send(spec => Reserving(Scene.WithImage(spec, "missing"), 500));
        web.Pass(60);
        Assert.Equal((UpdateState.Paused, 3), (web.State, web.Seen.MinServing));

        web.Deploy("web:2");
        Assert.Equal("web:2 web:2", web.Images);
    }

    [Fact]
    public void An_update_on_a_network_without_a_free_address_stops_the_old_task_first()
    {
        var web = new DeployScene();
        web.Scene.Network("small", "192.168.0.0/29");
        web.Run(Scene.On(Scene.Spec("web", 5), "small") with { EndpointSpec = new() { Mode = "dnsrr" } });
        web.Deploy("web:2");
        Assert.Equal((UpdateState.Completed, "web:2 web:2 web:2 web:2 web:2"), (web.State, web.Images));
    }

    [Theory]
    [InlineData(1ul)]
    [InlineData(0ul)]
    public void An_update_leaves_evenly_spread_tasks_on_their_nodes(ulong parallelism)
    {
        var web = new DeployScene(3);
        web.Run(Scene.Spec("web", 6) with { UpdateConfig = new() { Parallelism = parallelism } });
        var nodes = web.Serving.Select(t => t.NodeId).ToList();
        web.Deploy("web:2");
        Assert.Equal(nodes, web.Serving.Select(t => t.NodeId));
    }

    [Theory]
    [InlineData("drain")]
    [InlineData("label")]
    public void A_task_that_leaves_its_node_serves_until_another_node_has_prepared_the_next_and_never_beside_it(string cause)
    {
        var web = new DeployScene(2);
        var spec = Scene.Spec("db") with { UpdateConfig = new() { Order = "stop-first" } };
        web.Run(spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.labels.off!=yes"] } } });
        web.Rejecting.Add("node-2");
        web.SetNode(1, node => cause == "drain"
            ? node with { Availability = NodeAvailability.Drain }
            : node with { Labels = new Dictionary<string, string> { ["off"] = "yes" } });
        web.Pass(60);
        Assert.Equal(1, web.Seen.MinServing);

        web.Rejecting.Clear();
        web.Pass(20);
        Assert.Equal(("node-2", 1), (Assert.Single(web.Serving).NodeId.Value, web.Seen.MaxRunning));
    }

    [Theory]
    [InlineData("missing", 0)]
    [InlineData("web:2", 2000)]
    public void An_old_task_that_dies_during_a_failed_update_comes_back_with_its_version(string image, long mebibytes)
    {
        var web = new DeployScene();
        web.Run(Scene.Spec("web", 2));
        web.Send(spec => Reserving(Scene.WithImage(spec, image), mebibytes));
        web.Pass(20);
        foreach (var task in web.Serving)
            web.Report(task, TaskState.Failed);
        web.Pass(20);
        Assert.Equal("web:1 web:1", web.Images);
    }

    [Theory]
    [InlineData("stop-first")]
    [InlineData("start-first")]
    public void A_restart_for_a_dependency_that_is_changed_again_leaves_one_task_in_the_slot(string order)
    {
        var db = new DeployScene();
        db.Run(Scene.Spec("db"));
        var needs = new ServiceExtension { DependsOn = [new() { Service = "db", Restart = true }] };
        var web = db.Scene.Create(Scene.Spec("web") with { Orch = needs, UpdateConfig = new() { Order = order } });
        db.Pass(10);
        db.Deploy("web:2", seconds: 0);
        for (var seconds = 0; seconds < 60 && db.State != UpdateState.Completed; seconds++)
            db.Pass(1);
        Assert.Equal(2, db.Scene.State.Tasks.IndexFor(web).Counts.Live);

        db.Scale(2);
        Assert.Equal((1, 1), (db.Scene.State.Tasks.IndexFor(web).Counts.Live, db.Scene.State.Tasks.IndexFor(web).Counts.Serving));
    }

    private static ServiceSpec Reserving(ServiceSpec spec, long mebibytes) => spec with
    {
        TaskTemplate = spec.TaskTemplate with { Resources = new() { Reservations = new() { MemoryBytes = mebibytes << 20 } } },
    };

    private static ServiceSpec Lacking(string shortage)
    {
        var spec = Scene.Spec("web");
        var port = new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" };
        return shortage switch
        {
            "host port" => Scene.Publishing(spec, port),
            "global" => Scene.Publishing(spec, port) with { Mode = new() { Global = new() } },
            "memory" => Reserving(spec, 600),
            "max replicas" => spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } },
            "volume" => VolumeAffinityTests.WithMount(Reserving(spec, 600), new() { Type = "volume", Source = "data", Target = "/data" }),
            _ => spec,
        };
    }
}
