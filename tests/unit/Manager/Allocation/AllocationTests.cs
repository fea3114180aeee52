using FsCheck;
using FsCheck.Fluent;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

public sealed class AllocationTests
{
    private readonly Scene scene = new();

    [Fact]
    public void Ingress_gets_the_first_subnet_and_every_other_network_the_next_free_one()
    {
        var given = scene.Network("given", "10.0.1.0/24");
        var first = scene.Network("first");
        scene.Settle();
        Assert.Equal("10.0.0.0/24", scene.State.Networks.Values.Single(n => n.Ingress).Ipam.Config[0].Subnet);
        Assert.Equal(("10.0.1.0/24", "10.0.1.1"), Config(given));
        Assert.Equal(("10.0.2.0/24", "10.0.2.1"), Config(first));
    }

    [Fact]
    public void Every_network_has_a_tunnel_id_of_its_own_from_4097_on_also_one_from_before_there_were_any()
    {
        scene.Settle();
        var old = scene.State.Networks.Values.Single(n => n.Ingress);
        var first = scene.Network("first");
        scene.Settle();
        Assert.Equal([4097, 4098], new[] { old.Id, first }.Select(id => VxlanId.From(scene.State.Networks[id]) ?? 0));
        var without = scene.State with
        {
            Networks = scene.State.Networks.SetItem(old.Id, old with { Options = new Dictionary<string, string>() }),
        };
        var given = Assert.Single(Orchestrator.Manager.Allocation.NetworkPlan.Plan(without, scene.Now).Commands.Cast<AllocateNetwork>());
        Assert.Equal((old.Id, 4097, old.Ipam.Config[0].Subnet), (given.Id, given.Vxlan, given.Config[0].Subnet));
    }

    [Fact]
    public void Pools_and_subnet_size_are_honoured_and_end()
    {
        var small = new Scene();
        var swarm = small.State.Swarm!;
        var state = small.State with { Swarm = swarm with { DefaultAddrPool = ["192.168.0.0/23"], SubnetSize = 24 } };
        var decision = Orchestrator.Manager.Allocation.NetworkPlan.Plan(state, small.Now);
        Assert.Equal("192.168.0.0/24", ((AllocateNetwork)decision.Commands.Single()).Config[0].Subnet);
    }

    [Fact]
    public void An_overlapping_subnet_is_refused_by_name()
    {
        scene.Network("a", "10.5.0.0/16");
        var refusal =
            scene.Do(new CreateNetwork(new("b"), new() { Name = "b", Ipam = new() { Config = [new() { Subnet = "10.5.7.0/24" }] } })
            {
                At = scene.Now,
            }).Outcome.Refusal;
        Assert.Equal("subnet 10.5.7.0/24 overlaps with network a", refusal!.Message);
    }

    [Fact]
    public void Tasks_get_addresses_from_two_on_and_those_with_a_published_port_alone_on_ingress()
    {
        scene.Network("front");
        scene.Create(Scene.On(Scene.Spec("a", 2), "front"));
        scene.Create(Scene.Publishing(Scene.Spec("b"), new PortConfig { TargetPort = 80 }));
        scene.Settle();
        Assert.Equal(["10.0.1.2/24", "10.0.1.3/24"],
            scene.Tasks.Where(t => t.ServiceName == "a").Select(t => t.NetworksAttachments.Single().Addresses.Single()).Order());
        Assert.Equal("10.0.0.2/24", scene.Tasks.Single(t => t.ServiceName == "b").NetworksAttachments.Single().Addresses.Single());
    }

    [Fact]
    public void A_task_without_a_network_and_without_a_port_of_the_mesh_needs_no_address()
    {
        scene.Create(Scene.Spec("many", 600));
        scene.Create(Scene.Publishing(Scene.Spec("host"), new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" }));
        scene.Settle();
        Assert.All(scene.Tasks, t => Assert.Equal((TaskState.Assigned, 0), (t.Status.State, t.NetworksAttachments.Count)));
    }

    [Fact]
    public void A_task_without_an_address_is_replaced_when_its_service_publishes_a_port_and_its_follower_stays_when_the_port_goes()
    {
        var id = scene.Create(Scene.Spec("web"));
        scene.Settle();
        scene.Obey();
        var first = scene.Tasks[0].Id;
        scene.Update(id, s => s with { EndpointSpec = new() { Ports = [new() { TargetPort = 80 }] } });
        FinishUpdate();
        var second = scene.Tasks.Single(t => t.DesiredState == TaskState.Running);
        Assert.NotEqual(first, second.Id);
        Assert.Single(second.NetworksAttachments);
        scene.Update(id, s => s with { EndpointSpec = new() });
        FinishUpdate();
        Assert.Equal(second.Id, scene.Tasks.Single(t => t.DesiredState == TaskState.Running).Id);
    }

    [Fact]
    public void A_task_on_its_host_s_network_has_no_address_and_waits_for_none()
    {
        scene.Create(Scene.On(Scene.Spec("agent"), "host"));
        scene.Settle();
        var attachment = Assert.Single(scene.Tasks[0].NetworksAttachments);
        Assert.Equal(("host", 0), (attachment.Network!.Name, attachment.Addresses.Count));
        Assert.Equal(TaskState.Assigned, scene.Tasks[0].Status.State);
    }

    [Fact]
    public void The_host_s_network_stands_alone_and_publishes_nothing()
    {
        scene.Network("front");
        Assert.Equal(
            "a service on the network host cannot be on others, too", scene.Refused(Scene.On(Scene.Spec("a"), "host", "front"))!.Message);
        Assert.Equal(
            "a service on the network host publishes no ports: its program listens on each host itself",
            scene.Refused(
                Scene.Publishing(Scene.On(Scene.Spec("a"), "host"), new PortConfig { TargetPort = 80, PublishedPort = 80 }))!.Message);
        Assert.Equal("network hosts not found", scene.Refused(Scene.On(Scene.Spec("a"), "hosts"))!.Message);
    }

    [Fact]
    public void A_service_on_the_network_bridge_is_one_without_networks_and_can_publish_ports()
    {
        var (quiet, open) = (new ServiceId("quiet"), new ServiceId("open"));
        Create(quiet, Scene.On(Scene.Spec("quiet"), "bridge"));
        Create(open, Scene.Publishing(Scene.On(Scene.Spec("open"), "bridge"), new PortConfig { TargetPort = 80, PublishedPort = 80 }));
        scene.Settle();
        Assert.Empty(scene.State.Services[quiet].Spec.TaskTemplate.Networks);
        Assert.Empty(scene.Tasks.Single(t => t.ServiceId == quiet).NetworksAttachments);
        Assert.Single(Assert.Single(scene.Tasks.Single(t => t.ServiceId == open).NetworksAttachments).Addresses);
    }

    [Fact]
    public void A_task_may_be_on_its_host_s_bridge_and_on_a_cluster_s_network()
    {
        var front = scene.Network("front");
        Create(new("web"), Scene.On(Scene.Spec("web"), "bridge", "front"));
        scene.Settle();
        Assert.Equal(
            [("bridge", 0), (front.Value, 1)], scene.Tasks[0].NetworksAttachments.Select(a => (a.NetworkId.Value, a.Addresses.Count)));
        Assert.Equal(TaskState.Assigned, scene.Tasks[0].Status.State);
    }

    private void Create(ServiceId id, ServiceSpec spec) =>
        Assert.Null(scene.Do(new CreateService(id, spec) { At = scene.Now, Rules = ApplyRules.Newest }).Outcome.Refusal);

    [Fact]
    public void While_a_manager_knows_no_service_on_the_network_bridge_every_manager_refuses_it()
    {
        var command = new CreateService(new("s"), Scene.On(Scene.Spec("web"), "bridge")) { At = scene.Now };
        Assert.Equal("network bridge not found",
            CommandApplier.Run(scene.State, scene.State.Index + 1, command with { Rules = 0 }).Outcome.Refusal?.Message);
        Assert.Null(CommandApplier.Run(scene.State, scene.State.Index + 1, command with { Rules = 7 }).Outcome.Refusal);
    }

    [Fact]
    public void An_address_is_free_again_only_when_its_container_is_gone()
    {
        scene.Network("tiny", "10.9.0.0/29"); // .2 to .6 can be given
        var id = scene.Create(Scene.On(Scene.Spec("web", 5), "tiny"));
        scene.Settle();
        scene.Obey();
        scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = 4 } } });
        scene.Settle();
        var other = scene.Create(Scene.On(Scene.Spec("other"), "tiny"));
        scene.Settle();
        Assert.Equal("network tiny has no free address: its subnet 10.9.0.0/29 is full", Task(other).Status.Err);
        Assert.Equal(TaskState.New, Task(other).Status.State);
        scene.Obey();
        scene.Settle();
        Assert.Equal(TaskState.Assigned, Task(other).Status.State);
    }

    [Fact]
    public void A_removed_network_keeps_its_subnet_until_no_task_stands_on_it()
    {
        var network = scene.Network("front");
        var id = scene.Create(Scene.On(Scene.Spec("web"), "front"));
        scene.Settle();
        scene.Obey();
        Assert.Equal("network front is in use by service web", Remove(network)!.Message);
        scene.Do(new RemoveService(id) { At = scene.Now });
        Assert.Null(Remove(network));
        var next = scene.Network("front");
        scene.Settle();
        Assert.NotEqual("10.0.1.0/24", Config(next).Subnet);
        scene.Obey();
        scene.Settle();
        Assert.Empty(scene.State.LeavingNetworks);
    }

    [Fact]
    public void Long_ranges_of_ports_are_allocated_and_compared()
    {
        PortConfig[] given = [.. Enumerable.Range(1, 29_999).Select(port => new PortConfig { TargetPort = port, PublishedPort = port })];
        PortConfig[] open = [.. Enumerable.Range(1, 2768).Select(port => new PortConfig { TargetPort = port })];
        var id = scene.Create(Scene.Publishing(Scene.Spec("a", 0), [.. given, .. open]));
        scene.Settle();
        Assert.Equal(Enumerable.Range(1, 32_767), scene.State.Services[id].Endpoint.Ports.Select(p => p.PublishedPort));
        var refusal = scene.Refused(
            Scene.Publishing(Scene.Spec("b"), [.. given.Select(p => p with { PublishedPort = p.TargetPort + 32_766 })]));
        Assert.Equal($"port '32767' is already in use by service 'a' ({id}) as an ingress port", refusal!.Message);
    }

    [Fact]
    public void A_port_is_chosen_once_and_stays()
    {
        var id = scene.Create(Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80 }, new PortConfig { TargetPort = 81 }));
        scene.Settle();
        Assert.Equal([30000, 30001], scene.State.Services[id].Endpoint.Ports.Select(p => p.PublishedPort));
        scene.Update(id, s => s with { EndpointSpec = s.EndpointSpec! with { Ports = [new() { TargetPort = 81 }] } });
        scene.Settle();
        Assert.Equal([30001], scene.State.Services[id].Endpoint.Ports.Select(p => p.PublishedPort));
    }

    [Fact]
    public void A_service_has_one_address_on_each_of_its_networks_and_keeps_it_through_updates_and_roll_backs()
    {
        var (front, back) = (scene.Network("front"), scene.Network("back"));
        var id = scene.Create(Scene.On(Scene.Spec("web", 2), "front", "back"));
        scene.Settle();
        var given = Virtual(id);
        Assert.Equal([(front, "10.0.1.4/24"), (back, "10.0.2.4/24")], given);
        scene.Obey();
        scene.Update(id, s => Scene.WithImage(s, "web:2") with { Mode = new() { Replicated = new() { Replicas = 5 } } });
        scene.Settle();
        Assert.Equal(given, Virtual(id));
        scene.Do(new UpdateService(id, scene.State.Services[id].Version.Index, scene.State.Services[id].Spec, Rollback: true)
        {
            At = scene.Now,
        });
        scene.Settle();
        Assert.Equal(given, Virtual(id));
    }

    [Fact]
    public void A_service_without_a_network_of_its_own_has_no_address_and_neither_has_one_of_mode_dnsrr()
    {
        scene.Network("front");
        var ingress = scene.Create(Scene.Publishing(Scene.Spec("a"), new PortConfig { TargetPort = 80 }));
        var host = scene.Create(Scene.On(Scene.Spec("b"), "host"));
        var names = scene.Create(Scene.On(Scene.Spec("c"), "front") with { EndpointSpec = new() { Mode = "dnsrr" } });
        scene.Settle();
        Assert.All([ingress, host, names], id => Assert.Empty(Virtual(id)));
        scene.Update(names, s => s with { EndpointSpec = new() { Mode = "vip" } });
        scene.Settle();
        Assert.Single(Virtual(names));
        scene.Update(names, s => s with { EndpointSpec = new() { Mode = "dnsrr" } });
        scene.Settle();
        Assert.Empty(Virtual(names));
    }

    [Fact]
    public void A_service_that_moves_has_both_addresses_until_its_last_task_has_left()
    {
        var (front, back) = (scene.Network("front"), scene.Network("back"));
        var id = scene.Create(Scene.On(Scene.Spec("web"), "front"));
        scene.Settle();
        scene.Obey();
        scene.Update(id, s => Scene.On(s, "back"));
        scene.Settle();
        scene.Obey();
        scene.Settle();
        Assert.Equal([front, back], Virtual(id).Select(v => v.Network));
        scene.Obey();
        scene.Settle();
        Assert.Equal([back], Virtual(id).Select(v => v.Network));
    }

    [Fact]
    public void Services_from_before_there_were_virtual_addresses_get_theirs_and_a_removed_one_s_is_free_when_its_tasks_are_gone()
    {
        scene.Network("front", "10.9.0.0/29"); // .2 to .6 can be given
        var id = scene.Create(Scene.On(Scene.Spec("web"), "front"));
        scene.Settle();
        scene.Obey();
        var given = Virtual(id);
        scene.Do(new SetVirtualAddresses(id, []) { At = scene.Now });
        scene.Settle();
        Assert.Equal(given, Virtual(id));
        scene.Do(new RemoveService(id) { At = scene.Now });
        var early = scene.Create(Scene.On(Scene.Spec("early"), "front"));
        scene.Settle();
        Assert.NotEqual(given, Virtual(early));
        scene.Obey();
        scene.Settle();
        scene.Create(Scene.On(Scene.Spec("late", 3), "front"));
        scene.Settle();
        Assert.Contains(
            given[0].Address, scene.Tasks.Where(t => t.ServiceName == "late").Select(t => t.NetworksAttachments[0].Addresses[0]));
    }

    [Fact]
    public void A_freed_address_rests_until_all_others_have_been_given()
    {
        scene.Network("front", "10.9.0.0/29"); // .2 to .6 can be given
        var id = scene.Create(Scene.On(Scene.Spec("web"), "front"));
        var given = new List<string>();
        for (var round = 1ul; round <= 6; round++)
        {
            scene.Settle();
            scene.Obey();
            given.Add(scene.Tasks.Single(t => t.DesiredState == TaskState.Running).NetworksAttachments[0].Addresses[0]);
            scene.Update(id, s => s with { TaskTemplate = s.TaskTemplate with { ForceUpdate = round } });
            scene.Settle();
            scene.Obey();
            scene.Settle();
            scene.Obey();
        }

        Assert.Equal("10.9.0.3/29", Virtual(id)[0].Address);
        Assert.Equal(["10.9.0.2/29", "10.9.0.4/29", "10.9.0.5/29", "10.9.0.6/29", "10.9.0.2/29", "10.9.0.4/29"], given);
    }

    [Fact]
    public void Tasks_come_first_where_addresses_are_few()
    {
        scene.Network("tiny", "10.9.0.0/29"); // .2 to .6 can be given
        var id = scene.Create(Scene.On(Scene.Spec("web", 5), "tiny"));
        scene.Settle();
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
        Assert.Empty(Virtual(id));
        scene.Obey();
        scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = 4 } } });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        Assert.Single(Virtual(id));
    }

    [Fact]
    public void No_address_is_given_twice() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Choose(0, 6).ListOf(20).ToArbitrary(),
        scales =>
        {
            var story = new Scene(2);
            story.Network("front", "10.9.0.0/28");
            var id = story.Create(Scene.On(Scene.Spec("web", 3), "front"));
            foreach (var scale in scales)
            {
                story.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = (ulong)scale } } });
                story.Settle();
                if (scale % 2 == 0)
                    story.Obey();
                story.Settle();
                var held = story.Tasks.Where(t => !t.IsGone)
                    .SelectMany(t => t.NetworksAttachments).Select(a => a.Addresses[0])
                    .Concat(Virtual(story, id).Select(v => v.Address)).ToList();
                if (held.Distinct().Count() != held.Count || held.Contains("10.9.0.1/28") || held.Contains("10.9.0.15/28"))
                    return false;
            }

            return true;
        }));

    private void FinishUpdate()
    {
        for (var i = 0; i < 4; i++)
        {
            scene.Settle();
            scene.Obey();
        }
    }

    private List<(NetworkId Network, string Address)> Virtual(ServiceId id) => Virtual(scene, id);

    private static List<(NetworkId Network, string Address)> Virtual(Scene story, ServiceId id) =>
        [.. story.State.Services[id].Endpoint.VirtualIps.Select(v => (v.NetworkId, v.Addr))];

    private ServiceTask Task(ServiceId service) => scene.Tasks.Single(t => t.ServiceId == service);

    private Refusal? Remove(NetworkId id) => scene.Do(new RemoveNetwork(id) { At = scene.Now }).Outcome.Refusal;

    private (string? Subnet, string? Gateway) Config(NetworkId id) =>
        (scene.State.Networks[id].Ipam.Config[0].Subnet, scene.State.Networks[id].Ipam.Config[0].Gateway);
}
