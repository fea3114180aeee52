using Orchestrator.Manager.Api;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.Images;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Worker.Agent.OneOffs;

namespace Orchestrator.Tests.Unit.Across;

public sealed class OneOffPlanTests
{
    private static readonly NodeId Self = new("node-1"), Worker = new("node-2");

    private readonly Scene scene = new(nodes: 3);

    [Fact]
    public void A_command_runs_on_the_primary_of_its_volume_also_at_zero_and_nowhere_else()
    {
        var id = Start(
            OnWorker(With(Scene.Spec("db"), c => c with { Mounts = [new() { Type = "volume", Source = "data", Target = "/d" }] })));
        scene.Update(id, spec => Scene.Spec("db", 0) with { TaskTemplate = spec.TaskTemplate with { Placement = null } });
        Converge();

        var order = Plan(id);
        Assert.Equal((Worker, "data"), (order.Assignment.Task.NodeId, Assert.Single(order.OwnedVolumes)));
        scene.Do(new LeaveNode(Worker) { At = scene.Now });
        Assert.Contains("volume data is on node host-2, which is down", Refusal(() => Plan(id)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_keeps_to_the_constraints_of_a_service_without_tasks()
    {
        var id = Start(OnWorker(Scene.Spec("web", 0)));
        Assert.Equal(Worker, Plan(id).Assignment.Task.NodeId);
        scene.Do(new LeaveNode(Worker) { At = scene.Now });
        Assert.Contains("does not meet the service's constraints", Refusal(() => Plan(id)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_s_variables_and_user_replace_the_service_s()
    {
        var id = Start(With(Scene.Spec("web", 0), c => c with { Env = ["A=1", "B=2"], User = "app" }));
        var request = new OneOffRequest { Command = ["sh"], Env = ["B=3", "C=4"], User = "0:0" };
        var order = OneOffPlan.Plan(scene.State, scene.State.Services[id], request, new(scene.Ids.Next()), Self);
        var container = order.Assignment.Task.Spec.ContainerSpec!;
        Assert.Equal(("A=1 B=3 C=4", "0:0"), (string.Join(' ', container.Env), container.User));
    }

    [Fact]
    public void A_permit_opens_the_network_and_the_image_for_one_container_of_one_node_until_it_expires()
    {
        var network = scene.Network("inner");
        var order = Plan(Start(OnWorker(Scene.On(Scene.Spec("web", 0), "inner"))));
        Assert.NotNull(AttachedPlan.Find(scene.State, Worker, network.Value).Problem);
        Assert.Null(ImageSourcePlan.Locate(scene.State, new("web:1", Worker)));

        Permit(order);
        Assert.Null(AttachedPlan.Find(scene.State, Worker, network.Value).Problem);
        Assert.NotNull(ImageSourcePlan.Locate(scene.State, new("web:1", Worker)));
        Assert.True(GetsAddress(Worker, "a", order.Name));
        Assert.False(GetsAddress(Worker, "b", "other"));
        Assert.False(GetsAddress(new("node-3"), "c", order.Name));
        scene.Now += OneOffPermit.Validity;
        Assert.False(GetsAddress(Worker, "d", order.Name));
        Assert.Empty(scene.Tasks);

        bool GetsAddress(NodeId node, string id, string name)
        {
            var container = new AttachedContainer { ContainerId = id, Name = name, NetworkId = network };
            scene.Do(new AttachContainers(node) { Containers = [container], At = scene.Now });
            Converge();
            return scene.State.Attachments[Attachment.KeyOf(node, container)].HasAddress;
        }
    }

    [Fact]
    public void Permits_do_not_pile_up()
    {
        var order = Plan(Start(Scene.Spec("web")));
        for (var count = 0; count <= OneOffPermit.MaxCount; count++)
            Permit(order);
        Assert.Equal(OneOffPermit.MaxCount, scene.State.OneOffPermits.Count);
        scene.Now += OneOffPermit.Validity;
        Permit(order);
        Assert.Single(scene.State.OneOffPermits);
    }

    [Fact]
    public void The_container_has_the_services_settings_and_nothing_that_draws_traffic()
    {
        var labels = new Dictionary<string, string> { ["traefik.enable"] = "true", [StackSpec.NamespaceLabel] = "shop" };
        var spec = With(Scene.Spec("web"), c => c with
        {
            Hostname = "web", User = "70", Env = ["SLOT={{.Task.Slot}}"], Labels = labels, Command = ["/start"], Args = ["serve"],
        });
        var order = Plan(Start(Scene.Publishing(spec, new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" })));

        var request = OneOffContainerPlan.Build(order, "host-1");
        Assert.Equal(
            ("70", "SLOT=1", "/start", "sh"), (request.User, request.Env.Single(), request.Entrypoint!.Single(), request.Cmd!.Single()));
        Assert.Equal([StackSpec.NamespaceLabel, "orch.one-off"], request.Labels.Keys.Order(StringComparer.Ordinal));
        Assert.Equal((null, "NONE", 0), (request.Hostname, request.Healthcheck!.Test.Single(), request.HostConfig!.PortBindings.Count));
    }

    [Fact]
    public void A_command_in_a_preview_is_marked_like_the_previews_tasks()
    {
        var id = Start(Scene.Spec("web") with { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "pr-1" } });
        var state = scene.State with { Lifetimes = scene.State.Lifetimes.SetItem("pr-1", new("pr-1", TimeSpan.FromHours(1), scene.Now)) };

        var order = OneOffPlan.Plan(state, state.Services[id], new() { Command = ["sh"] }, new(scene.Ids.Next()), Self);
        Assert.Equal(order.Name, OneOffContainerPlan.Build(order, "host-1").Labels["orch.preview"]);
    }

    [Fact]
    public void A_connection_waits_for_a_starting_task_and_is_refused_at_zero()
    {
        var id = scene.Create(Scene.Spec("web", 2));
        scene.Settle(ApplyRules.Newest);
        Assert.Empty(ForwardPlan.Plan(scene.State, scene.State.Services[id]));

        var second = scene.Tasks[1];
        scene.Report(second, new() { State = TaskState.Running, ContainerStatus = new() { ContainerId = "c" } }, ApplyRules.Newest);
        Assert.Equal(second.Id, Assert.Single(ForwardPlan.Plan(scene.State, scene.State.Services[id])).Id);

        scene.Update(id, _ => Scene.Spec("web", 0));
        Converge();
        Assert.Contains(
            "has no replicas", Refusal(() => ForwardPlan.Plan(scene.State, scene.State.Services[id])), StringComparison.Ordinal);
    }

    private static string Refusal(Func<object> plan) => Assert.Throws<ApiException>(plan).Message;

    private static ServiceSpec With(ServiceSpec spec, Func<ContainerSpec, ContainerSpec> change) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = change(spec.TaskTemplate.ContainerSpec!) } };

    private static ServiceSpec OnWorker(ServiceSpec spec) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.hostname==host-2"] } } };

    private ServiceId Start(ServiceSpec spec)
    {
        var id = scene.Create(spec);
        Converge();
        return id;
    }

    private void Converge()
    {
        scene.Settle(ApplyRules.Newest);
        scene.Obey();
        scene.Settle(ApplyRules.Newest);
    }

    private OneOffOrder Plan(ServiceId id) =>
        OneOffPlan.Plan(scene.State, scene.State.Services[id], new() { Command = ["sh"] }, new(scene.Ids.Next()), Self);

    private void Permit(OneOffOrder order) =>
        Assert.Null(scene.Do(new PermitOneOff(OneOffPlan.CreatePermit(order, scene.Now)) { At = scene.Now }).Outcome.Refusal);
}
