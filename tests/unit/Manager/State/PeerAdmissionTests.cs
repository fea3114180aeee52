using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class PeerAdmissionTests
{
    private static readonly AutoscaleConfig ByQueue = new() { Max = 3, Metric = new() { Service = "redis", Command = "llen", Target = 1 } };

    private readonly PlacementScene scene = new(2);

    [Theory]
    [InlineData("nope", null, "With: there is no service nope outside of stacks")]
    [InlineData("web", null, "With: web is the service itself")]
    [InlineData(null, "web", "Apart: web is the service itself: to keep its replicas apart, set deploy.placement.max_replicas_per_node")]
    [InlineData("cache", "cache", "Apart: the service cannot run both with cache and apart from it")]
    [InlineData("job", null, "With: job is a job")]
    [InlineData(null, "agent", "Apart: the service cannot run apart from agent, which is global")]
    [InlineData(null, "db", "Apart: the service cannot run apart from db, because they share volume data")]
    [InlineData("follower", null, "With: follower runs with this service, so each would wait for the other")]
    [InlineData("sidecar", "cache", "With: it puts web and cache on one node, but web has to run apart")]
    [InlineData("cache,batch", null, "With: it puts batch and cache on one node, but batch has to run apart")]
    [InlineData("agent,cache", "job,nope", null)]
    public void A_rule_that_cannot_hold_is_refused_at_its_field(string? with, string? apart, string? problem)
    {
        scene.Run(
            Scene.Spec("cache"), PlacementScene.Mounting(Scene.Spec("db"), "data"), Placed("follower", "web", null),
            Placed("sidecar", "cache", null), Placed("batch", null, "cache"), Scene.Spec("agent") with { Mode = new() { Global = new() } },
            Scene.Spec("job") with { Mode = new() { ReplicatedJob = new() } });

        var found = Check(PlacementScene.Mounting(Placed("web", with, apart), "data"));

        if (problem is null)
            Assert.Empty(found);
        else
            Assert.StartsWith($"TaskTemplate.ContainerSpec.Orch.Placement.{problem}", Assert.Single(found), StringComparison.Ordinal);
    }

    [Fact]
    public void The_members_of_a_placement_group_cannot_be_apart()
    {
        var group = PlacementGroup.CreateMovable("vpn", "shop");
        scene.Run(group.Add(Scene.Spec("vpn")));
        Assert.Contains("they share a namespace", Assert.Single(Check(group.Add(Placed("web", null, "vpn")))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_metric_needs_its_service_but_the_later_removal_of_that_blocks_no_change()
    {
        var worker = Scene.Spec("worker") with { Orch = new() { Autoscale = ByQueue } };
        Assert.Equal(["Orch.Autoscale.Metric.Service: there is no service redis outside of stacks"], Check(worker));
        scene.Run(worker);
        var stored = scene.Named("worker");
        var update = new UpdateService(stored.Id, stored.Version.Index, Scene.WithImage(worker, "web:2")) { At = scene.Scene.Now };
        Assert.Null(Preflight.Check(scene.State, update));
    }

    internal static ServiceSpec Placed(string name, string? with, string? apart, ulong replicas = 1) =>
        PlacementScene.With(Scene.Spec(name, replicas), task => task with
        {
            ContainerSpec = task.ContainerSpec! with
            {
                Orch = new() { Placement = new() { With = with?.Split(',')!, Apart = apart?.Split(',')! } },
            },
        });

    private List<string> Check(ServiceSpec spec) =>
    [
        .. (Preflight.Check(scene.State, new CreateService(new("new"), spec) { At = scene.Scene.Now })?.Problems ?? [])
            .Select(problem => $"{problem.Where}: {problem.Message}"),
    ];
}
