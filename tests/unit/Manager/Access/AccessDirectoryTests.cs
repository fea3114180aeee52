using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Access;

public sealed class AccessDirectoryTests
{
    private static readonly string[] Names = ["db", "api", "api2", "other"];

    private readonly Scene scene = new(nodes: 3);

    [Fact]
    public void A_cluster_without_rules_sends_no_service_and_no_address_of_a_task()
    {
        var dispatch = new DispatchScene(scene);
        scene.Network("net");
        Create(Scene.Publishing(Scene.On(Scene.Spec("web"), "net"), new PortConfig { TargetPort = 80 }));
        scene.Settle();

        dispatch[1].Next();

        Assert.True(dispatch[1].Access is { Services: [], Members: [] });
    }

    [Fact]
    public void A_new_task_s_address_arrives_no_later_than_the_task_and_only_the_change_is_sent()
    {
        var dispatch = new DispatchScene(scene);
        scene.Network("net");
        Create(Allowing(Scene.On(Scene.Spec("db", 2), "net"), "api"));
        scene.Settle();
        dispatch.Synchronize();

        var api = Create(Scene.On(Scene.Spec("api"), "net"));
        scene.Settle();

        var task = Assert.Single(scene.State.Tasks.OfService(api));
        var message = dispatch[task.NodeId].Next()!;
        Assert.Equal(task.Id, Assert.Single(message.Tasks).Task.Id);
        Assert.Contains(api, Assert.Single(message.Access!.Services).Clients);
        Assert.Equal(api, Assert.Single(Assert.Single(dispatch[task.NodeId].Parts).AccessChanges!.Added.Members).ServiceId);
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void The_differences_of_any_history_add_up_to_the_table_of_a_new_leader(ulong seed)
    {
        var (random, dispatch, mostMembers) = (new SeededRandom(seed), new DispatchScene(scene), 0);
        scene.Network("net");
        for (var step = 0; step < 60; step++)
        {
            var name = Names[random.Below(Names.Length)];
            string[] allow = [.. Names.Append("api*").Where(_ => random.Below(4) == 0)];
            var spec = Allowing(Scene.On(Scene.Spec(name, (ulong)random.Below(4)), "net"), allow);
            if (scene.State.ServiceIndex.Named(name) is not { } service)
                Create(spec);
            else if (random.Below(4) == 0)
                scene.Do(new RemoveService(service.Id) { At = scene.Now });
            else
                Update(service.Id, old => old with { Mode = spec.Mode, Orch = spec.Orch });
            scene.Settle();
            if (random.Below(2) == 0)
                scene.Obey();
            dispatch.Synchronize();

            var fresh = new DispatchScene(scene);
            fresh.Synchronize();
            Assert.Equal(Describe(fresh[1].Access), Describe(dispatch[1].Access));
            var members = dispatch[1].Access.Services.SelectMany(one => one.Clients).Distinct();
            Assert.Equal(members.SelectMany(scene.State.Tasks.OfService).Count(task => !task.IsGone), dispatch[1].Access.Members.Count);
            mostMembers = Math.Max(mostMembers, dispatch[1].Access.Members.Count);
        }

        Assert.True(mostMembers > 3);
    }

    [Fact]
    public void A_port_in_host_mode_keeps_its_rule_while_an_old_task_has_it_and_a_new_rule_replaces_no_task()
    {
        var (dispatch, port) = (new DispatchScene(scene), new PortConfig { TargetPort = 80, PublishedPort = 8080, PublishMode = "host" });
        var id = Create(Scene.Publishing(Scene.Spec("web"), port));
        scene.Settle();
        scene.Obey();

        Update(id, spec => Scene.Publishing(spec, port with { Allow = ["203.0.113.7"] }));
        scene.Settle();
        var task = Assert.Single(scene.Tasks);
        Update(id, spec => Scene.Publishing(spec, port with { PublishedPort = 8081, Allow = ["203.0.113.7"] }));
        dispatch.Synchronize();

        var rules = Assert.Single(dispatch[1].Access.Services);
        Assert.Equal((8080, task.NodeId), (Assert.Single(rules.Ports).PublishedPort, Assert.Single(rules.Nodes)));
    }

    private ServiceId Create(ServiceSpec spec)
    {
        var id = new ServiceId(scene.Ids.Next());
        Assert.Null(scene.Do(new CreateService(id, spec) { At = scene.Now, Rules = ApplyRules.Newest }).Outcome.Refusal);
        return id;
    }

    private void Update(ServiceId id, Func<ServiceSpec, ServiceSpec> change)
    {
        var service = scene.State.Services[id];
        var update = new UpdateService(id, service.Version.Index, change(service.Spec)) { At = scene.Now, Rules = ApplyRules.Newest };
        Assert.Null(scene.Do(update).Outcome.Refusal);
    }

    private static ServiceSpec Allowing(ServiceSpec spec, params string[] names) => spec with { Orch = new() { Allow = names } };

    private static List<string> Describe(AccessTable table) =>
        [.. table.Services.Select(ModelJson.Digest).Concat(table.Members.Select(member => $"{member}")).Order(StringComparer.Ordinal)];
}
