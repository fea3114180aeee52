using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>A task gets a published port's connections on the target port that it was created with.</summary>
public sealed class TargetPortTests
{
    private readonly DeployScene web = new(2);
    private readonly DispatchScene dispatch;

    public TargetPortTests()
    {
        dispatch = new(web.Scene);
        web.Run(To(80, Scene.Spec("web", 3)) with { UpdateConfig = new() { Parallelism = 1, Order = "start-first" } });
        Assert.Equal("80 80 80", Targets());
    }

    [Fact]
    public void A_changed_target_replaces_the_tasks_one_by_one_and_is_then_the_only_one()
    {
        web.Send(spec => To(8000, spec));
        var seen = new List<string> { Targets() };
        for (var second = 0; second < 60; second++)
        {
            web.Pass(1);
            seen.Add(Targets());
        }

        Assert.Equal(["80 80 80", "8000 80 80", "8000 8000 80", "8000 8000 8000"], seen.Distinct());
        Assert.Equal((UpdateState.Completed, null), (web.State, web.Service.FormerPorts));
        Assert.Equal(8000, Assert.Single(dispatch[1].Endpoints.Ports).TargetPort);
    }

    [Fact]
    public void Beside_a_canary_the_other_slots_keep_their_target_and_a_rollback_leaves_them_alone()
    {
        BeginCanary(8000);
        web.Report(web.Serving[1], TaskState.Failed);
        web.Scale(4);
        web.Pass(20);
        Assert.Equal("8000 80 80 80", Targets());

        var kept = web.Serving.Skip(1).Select(t => t.Id).ToList();
        web.RollBack();
        Assert.Equal("8000 80 80 80", Targets());
        web.Pass(60);
        Assert.Equal((UpdateState.RollbackCompleted, "80 80 80"), (web.State, Targets()));
        Assert.All(web.Serving.Where(t => t.Slot > 1), task => Assert.Contains(task.Id, kept));
    }

    [Fact]
    public void A_rollback_after_a_failed_task_never_sends_clients_to_the_wrong_port()
    {
        web.Send(spec => Scene.WithImage(To(8000, spec), "missing"));
        web.Pass(20);
        Assert.Equal((UpdateState.Paused, "80 80 80"), (web.State, Targets()));
        web.RollBack();
        Assert.Equal("80 80 80", Targets());
        web.Pass(20);
        Assert.Equal(("80 80 80", null), (Targets(), web.Service.FormerPorts));
    }

    [Fact]
    public void A_second_change_overtakes_the_first_and_each_task_keeps_its_own_target()
    {
        BeginCanary(8000);
        web.Send(spec => To(9000, spec));
        web.Pass(0);
        Assert.Equal("8000 80 80", Targets());
        web.Pass(30);
        Assert.Null(web.Control(UpdateAction.Promote));
        web.Pass(60);
        Assert.Equal("9000 9000 9000", Targets());
    }

    [Fact]
    public void A_rollback_skips_a_target_that_was_never_promoted()
    {
        BeginCanary(8000);
        web.Send(spec => To(9000, spec));
        Assert.Equal(80, web.Service.PreviousSpec!.EndpointSpec!.Ports[0].TargetPort);
    }

    [Fact]
    public void While_no_task_serves_on_the_new_target_a_restart_keeps_the_former_one()
    {
        web.Send(spec => To(8000, spec));
        web.Pass(0);
        var failed = web.Serving[2];
        web.Report(failed, TaskState.Failed);
        web.Pass(0);
        Assert.Equal(failed.SpecVersion, web.Scene.Tasks.Single(t => t is { Slot: 3, IsLive: true }).SpecVersion);
    }

    [Fact]
    public void A_further_published_port_replaces_no_task()
    {
        var before = web.Serving.Select(t => t.Id).ToList();
        web.Send(spec => Scene.Publishing(spec, [.. spec.EndpointSpec!.Ports, new() { PublishedPort = 8443, TargetPort = 443 }]));
        web.Pass(30);
        Assert.Equal(before, web.Serving.Select(t => t.Id));
        Assert.Null(web.Service.FormerPorts);
    }

    private static ServiceSpec To(int target, ServiceSpec spec) =>
        Scene.Publishing(spec, new PortConfig { PublishedPort = 8080, TargetPort = target });

    private void BeginCanary(int target)
    {
        web.Send(spec => To(target, spec) with { Labels = new Dictionary<string, string> { ["orch.canary.replicas"] = "1" } });
        web.Pass(30);
        Assert.Equal($"{target} 80 80", Targets());
    }

    /// <summary>The port to which the first node sends the clients of each serving task, in the order of the slots.</summary>
    private string Targets()
    {
        dispatch[1].Next();
        var addresses = web.Serving.Select(t => t.NetworksAttachments[0].Addresses[0].Split('/')[0]);
        return string.Join(' ', addresses.Select(a => dispatch[1].Endpoints.Ports.Single(p => p.Backends.Contains(a)).TargetPort));
    }
}
