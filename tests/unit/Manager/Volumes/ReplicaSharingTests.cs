using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The tasks that have to run on one node: for a volume that they share, or for one that only places them.</summary>
public sealed class ReplicaSharingTests
{
    private static readonly Mount Uploads = new() { Type = "volume", Source = "uploads", Target = "/uploads" };

    private readonly ProblemScene scene = new(3);

    private List<NodeId> Nodes =>
        [.. scene.Scene.Tasks.Where(task => task.IsLive && task.IsServing).Select(task => task.NodeId).Distinct()];

    [Fact]
    public void Replicas_that_write_one_volume_run_on_its_node_also_after_scaling()
    {
        var web = Run(Scene.Spec("web"), Uploads);
        scene.Update(web, spec => spec with { Mode = new() { Replicated = new() { Replicas = 3 } } });
        scene.Obey();
        Assert.Equal([scene.Scene.State.Volumes["uploads"].Primary], Nodes);
        Assert.Equal(3, scene.Scene.Tasks.Count(task => task.IsServing));
        Assert.Empty(scene.Problems);
    }

    [Theory]
    [InlineData("max replicas")]
    [InlineData("host port")]
    [InlineData("local")]
    public void A_service_that_asks_to_be_spread_has_a_volume_on_each_node_and_no_problem(string setting)
    {
        var spec = Scene.Spec("web", 3);
        spec = setting switch
        {
            "max replicas" => spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { MaxReplicas = 1 } } },
            "host port" => Scene.Publishing(spec, new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" }),
            _ => spec,
        };
        Run(spec, setting == "local" ? Labelled((VolumeLabels.Data, "local")) : Uploads);
        Assert.Equal(3, Nodes.Count);
        Assert.Empty(scene.Problems);
    }

    [Fact]
    public void Replicas_that_an_older_release_has_spread_stay_so_and_are_a_problem()
    {
        var web = scene.Scene.Create(VolumeAffinityTests.WithMount(Scene.Spec("web", 3), Uploads));
        scene.Obey();
        scene.Update(web, spec => Scene.WithImage(spec, "web:2"));
        scene.Obey();
        Assert.Equal(3, Nodes.Count);
        Assert.Equal(["ServiceDataSplit"], scene.Codes);
    }

    [Fact]
    public void Services_that_only_need_one_host_start_together_on_another_when_theirs_is_lost()
    {
        var group = Labelled((VolumeLabels.Data, "follow"), (PathMounts.PlacementLabel, PathMounts.GroupPlacement)) with { ReadOnly = true };
        Run(Scene.Spec("a"), group);
        Run(Scene.Spec("b", 2), group);
        var first = Assert.Single(Nodes);
        scene.Lose(first);
        scene.Obey(120);
        Assert.NotEqual(first, Assert.Single(Nodes));
        Assert.Equal(["NodeDown"], scene.Codes);
    }

    [Fact]
    public void The_users_of_a_node_s_path_stay_in_a_drain_until_the_operator_gives_the_files_up()
    {
        var path = Labelled(
            (VolumeLabels.Data, "follow"), (PathMounts.PlacementLabel, PathMounts.PathPlacement), (PathMounts.PathLabel, "/srv/db"),
            (PathMounts.NodeLabel, "node-3"));
        Run(Scene.Spec("db"), path with { ReadOnly = true });
        var node = Assert.Single(Nodes);
        Drain(node);
        Assert.DoesNotContain(Nodes, other => other != node);
        Assert.Contains(scene.Problems, problem => problem.Line.Contains("the path /srv/db is on node host-3", StringComparison.Ordinal));

        scene.Do(new AbandonVolume("uploads") { At = scene.Scene.Now });
        scene.Obey();
        Assert.NotEqual(node, Assert.Single(Nodes));
    }

    [Fact]
    public void An_update_keeps_a_task_on_the_node_whose_path_it_has_written()
    {
        var db = Run(Scene.Spec("db"), new() { Type = "bind", Source = "/srv/db", Target = "/db" });
        var first = Assert.Single(Nodes);
        var crowd = Scene.Spec("crowd", 5);
        scene.Create(crowd with { TaskTemplate = crowd.TaskTemplate with { Placement = new() { Constraints = [$"node.id=={first}"] } } });
        scene.Obey();
        scene.Update(db, spec => Scene.WithImage(spec, "web:2"));
        scene.Obey();
        Assert.Equal([first], Nodes);
    }

    [Theory]
    [InlineData("/srv/other", "ServiceDataLeft")]
    [InlineData("/srv/other:/srv/db", null)]
    public void A_task_that_has_to_leave_its_path_is_a_problem_unless_the_path_is_local(string local, string? code)
    {
        var labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "app", [NodePaths.LocalLabel] = local };
        Run(Scene.Spec("app_db") with { Labels = labels }, new() { Type = "bind", Source = "/srv/db", Target = "/db" });
        Drain(Assert.Single(Nodes));
        Assert.Equal(code, scene.Codes.SingleOrDefault());
    }

    private void Drain(NodeId id)
    {
        var node = scene.Scene.State.Nodes[id];
        var drained = node.Spec with { Availability = NodeAvailability.Drain };
        scene.Do(new UpdateNode(id, node.Version.Index, drained) { At = scene.Scene.Now });
        scene.Obey();
    }

    private static Mount Labelled(params (string Name, string Value)[] labels) =>
        Uploads with { VolumeOptions = new() { Labels = labels.ToDictionary(label => label.Name, label => label.Value) } };

    private ServiceId Run(ServiceSpec spec, Mount mount)
    {
        var id = scene.Create(VolumeAffinityTests.WithMount(spec, mount));
        scene.Obey();
        return id;
    }
}
