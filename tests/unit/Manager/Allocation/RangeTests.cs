using FsCheck;
using FsCheck.Fluent;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Manager.Allocation;

/// <summary>Networks that run out of addresses.</summary>
public sealed class RangeTests
{
    private static readonly NetworkCreateRequest Front = new()
    {
        Name = "shop_front", Ipam = new() { Config = [new() { Subnet = "10.9.7.0/24" }] },
    };

    private readonly Scene scene = new();

    [Fact]
    public void A_network_that_runs_full_gets_ranges_that_double_it_and_every_task_its_address()
    {
        var front = scene.Network("front");
        scene.Network("next");
        var id = scene.Create(Scene.On(Scene.Spec("web", 253), "front"));
        scene.Settle();
        Assert.Equal(["10.0.1.0/24", "10.0.4.0/23"], Subnets(front)); // for the service's own address
        Assert.Equal("10.0.4.2/23", scene.State.Services[id].Endpoint.VirtualIps.Single().Addr);
        scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = 1000 } } });
        scene.Settle();
        Assert.Equal(["10.0.1.0/24", "10.0.4.0/23", "10.0.8.0/22"], Subnets(front));
        Assert.All(scene.State.Networks[front].Ipam.Config,
            c => Assert.Equal(IpSubnet.Parse(c.Subnet)!.Value.Address.Plus(1), InetAddress.Parse(c.Gateway)));
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
        Assert.Equal(1000, scene.Tasks.Select(t => t.NetworksAttachments.Single().Addresses.Single()).Distinct().Count());
    }

    [Fact]
    public void Ingress_grows_too()
    {
        scene.Create(Scene.Publishing(Scene.Spec("web", 300), new PortConfig { TargetPort = 80 }));
        scene.Settle();
        Assert.Equal(["10.0.0.0/24", "10.0.2.0/23"], Subnets(scene.State.Networks.Values.Single(n => n.Ingress).Id));
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
    }

    [Fact]
    public void A_subnet_that_was_asked_for_stays_as_it_is_and_people_see_what_they_wrote()
    {
        var mine = scene.Network("mine", "10.0.9.0/24");
        scene.Create(Scene.On(Scene.Spec("web", 254), "mine"));
        scene.Settle();
        Assert.Equal(["10.0.9.0/24"], Subnets(mine));
        Assert.Equal(
            "network mine has no free address: its subnet 10.0.9.0/24 is full",
            scene.Tasks.Single(t => t.Status.State == TaskState.New).Status.Err);
        Assert.Equal(new IpamConfig { Subnet = "10.0.9.0/24", Gateway = "10.0.9.1" },
            ChosenRanges.Shown(scene.State.Networks[mine]).Ipam.Config.Single());
    }

    [Fact]
    public void A_subnet_that_the_former_release_chose_grows_and_a_requested_one_does_not()
    {
        foreach (var (name, subnet) in new[] { ("chosen", "10.0.7.0/24"), ("asked", "10.8.0.0/16"), ("outside", "192.168.7.0/24") })
        {
            var id = scene.Network(name);
            scene.Do(
                new AllocateNetwork(
                    id, [new() { Subnet = subnet, Gateway = subnet.Replace("0/", "1/", StringComparison.Ordinal).Split('/')[0] }], 5000)
                {
                    At = scene.Now,
                });
            Assert.Equal(name == "chosen", ChosenRanges.Are(scene.State.Swarm!, scene.State.Networks[id]));
        }
    }

    [Fact]
    public void When_the_pools_are_used_up_the_tasks_say_so()
    {
        var small = new Scene(swarm: new() { Id = "swarm", DefaultAddrPool = ["10.0.0.0/23"] });
        small.Network("front");
        small.Network("late");
        small.Create(Scene.On(Scene.Spec("full", 254), "front"));
        small.Create(Scene.On(Scene.Spec("none"), "late"));
        small.Settle();
        Assert.Equal(
            ["network front has no free address, and the default address pools are used up",
                "network late has no subnet: the default address pools are used up"],
            small.Tasks.Where(t => t.Status.State == TaskState.New).OrderBy(t => t.ServiceName).Select(t => t.Status.Err));
    }

    [Theory]
    [InlineData("10.0.0.0/16", "10.1.0.0/24", "10.1.1.0/24")]
    [InlineData("10.0.0.0/8", "172.16.0.0/24", "172.16.1.0/24")]
    public void Ranges_are_chosen_beside_what_hosts_use_themselves(string used, string ingress, string front)
    {
        Uses(1, used);
        var id = scene.Network("front");
        scene.Settle();
        Assert.Equal([ingress], Subnets(scene.State.Networks.Values.Single(n => n.Ingress).Id));
        Assert.Equal([front], Subnets(id));
    }

    [Fact]
    public void Where_one_host_uses_everything_the_others_have_the_networks()
    {
        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Now });
        Uses(1, "10.0.0.0/8", "172.16.0.0/12");
        scene.Network("front");
        scene.Create(Scene.On(Scene.Spec("web", 3), "front"));
        scene.Settle();
        Assert.All(scene.Tasks, t => Assert.Equal((new NodeId("node-2"), TaskState.Assigned), (t.NodeId, t.Status.State)));
    }

    [Fact]
    public void A_chosen_range_that_a_host_came_to_use_is_left_for_another_while_nobody_has_an_address_there()
    {
        var front = scene.Network("front");
        var mine = scene.Network("mine", "10.0.200.0/24");
        scene.Settle();
        Uses(1, "10.0.0.0/16");
        scene.Settle();
        Assert.Equal(["10.0.1.0/24"], Subnets(front)); // nobody needs it
        scene.Create(Scene.On(Scene.Spec("web"), "front"));
        scene.Create(Scene.On(Scene.Spec("asked"), "mine"));
        scene.Settle();
        Assert.Equal(["10.1.0.0/24"], Subnets(front));
        Assert.Equal(["10.0.200.0/24"], Subnets(mine));
        Assert.Equal("10.1.0.2/24", scene.Tasks.Single(t => t.ServiceName == "web").NetworksAttachments.Single().Addresses.Single());
        Assert.Equal(
            "no suitable node (network's addresses already in use on 1 node: 10.0.200.0/24)",
            scene.Tasks.Single(t => t.ServiceName == "asked").Status.Err);
        Uses(1);
        scene.Settle();
        Assert.All(scene.Tasks, t => Assert.Equal(TaskState.Assigned, t.Status.State));
    }

    [Fact]
    public void Ranges_keep_away_from_the_neighbourhood_of_the_hosts_also_where_only_the_default_route_leads_there()
    {
        var cloud = new Scene();
        cloud.Do(new RegisterNode(new("node-1"), Scene.NodeOf(1).Description!, "10.0.3.7:2377") { At = cloud.Now });
        cloud.Network("front");
        cloud.Settle();
        Assert.All(cloud.State.Networks.Values, n => Assert.StartsWith("10.1.", n.Ipam.Config[0].Subnet, StringComparison.Ordinal));
        var small = new Scene(swarm: new() { Id = "swarm", DefaultAddrPool = ["10.0.0.0/16"] });
        small.Do(new RegisterNode(new("node-1"), Scene.NodeOf(1).Description!, "10.0.0.7:2377") { At = small.Now });
        small.Settle();
        Assert.Equal("10.0.1.0/24", small.State.Networks.Values.Single().Ipam.Config[0].Subnet);
    }

    [Fact]
    public void A_node_that_joins_with_a_route_to_a_network_in_use_says_so_until_the_network_has_moved()
    {
        var front = scene.Network("front");
        var id = scene.Create(Scene.On(Scene.Spec("web"), "front"));
        scene.Settle();
        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Now });
        Uses(2, "10.0.0.0/16");
        scene.Settle();
        var node = scene.State.Nodes[new("node-2")];
        Assert.Equal(
            "network ingress (10.0.0.0/24) cannot be used on this node, because it overlaps a route to 10.0.0.0/16: scale its services to 0 and back, and it gets another subnet; "
            + "network front (10.0.1.0/24) cannot be used on this node, because it overlaps a route to 10.0.0.0/16: scale its services to 0 and back, and it gets another subnet",
            HostRanges.DescribeConflicts(scene.State, node));
        Assert.Null(HostRanges.DescribeConflicts(scene.State, scene.State.Nodes[new("node-1")]));

        scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        scene.Update(id, s => s with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        scene.Settle();
        Assert.Equal(["10.1.0.0/24"], Subnets(front));
        Assert.StartsWith("10.1.0.", scene.State.Services[id].Endpoint.VirtualIps.Single().Addr, StringComparison.Ordinal);
        Assert.DoesNotContain("front", HostRanges.DescribeConflicts(scene.State, node), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_name_of_a_manager_s_own_network_exempts_its_range_once_all_managers_store_it()
    {
        var (id, subnet) = (new NodeId("node-1"), IpSubnet.Parse("10.9.7.0/24")!.Value);
        UsedRange own = new() { Subnet = "10.9.7.0/24", By = "network front (10.9.7.0/24)", Network = "front" };
        var description = scene.State.Nodes[id].Description! with { UsedRanges = [own] };
        scene.Do(new RegisterNode(id, description, "") { At = scene.Now, Rules = 10 });
        Assert.NotNull(HostRanges.Against(scene.State.Nodes[id], subnet, "front"));

        scene.Do(new RegisterNode(id, description, "") { At = scene.Now, Rules = ApplyRules.Newest });
        Assert.Null(HostRanges.Against(scene.State.Nodes[id], subnet, "front"));
        Assert.Equal(own, HostRanges.Against(scene.State.Nodes[id], subnet, "back"));
    }

    [Fact]
    public void A_subnet_that_no_node_could_have_is_refused_at_once_and_a_network_that_exists_is_not_judged_again()
    {
        scene.Do(new JoinNode(Scene.NodeOf(2)) { At = scene.Now });
        Uses(1, "10.9.0.0/16");
        Assert.Null(Deploy());
        Assert.Equal(
            ["network shop_front: its tasks cannot run on every node, because subnet 10.9.7.0/24 is in use: on host-1 it overlaps a route to 10.9.0.0/16"],
            HostRanges.Warn(scene.State, Front));
        Uses(2, "10.9.7.0/24");
        Assert.Equal(
            "networks.shop_front.IPAM.Config.Subnet: subnet 10.9.7.0/24 is free on no node: on host-1 it overlaps a route to 10.9.0.0/16; on host-2 it overlaps a route to 10.9.7.0/24",
            Deploy()?.Problems.Single().ToString());
        scene.Network("shop_front", "10.9.7.0/24");
        Assert.Null(Deploy());

        Refusal? Deploy() => Preflight.Check(scene.State, new DeployStack(
            "shop", new() { Networks = [Front] }, [new("n")], []) { At = scene.Now });
    }

    [Fact]
    public void No_two_networks_ever_meet_and_no_address_is_given_twice() => Check.QuickThrowOnFailure(Prop.ForAll(
        Gen.Choose(0, 60).ListOf(6).ToArbitrary(),
        scales =>
        {
            var story = new Scene(2, new() { Id = "swarm", SubnetSize = 28 });
            var services = Enumerable.Range(0, 2).Select(i =>
            {
                story.Network($"net{i}");
                return story.Create(Scene.On(Scene.Spec($"web{i}", 1), $"net{i}"));
            }).ToList();
            foreach (var (scale, i) in scales.Select((scale, i) => (scale, i)))
            {
                story.Update(services[i % 2], s => s with { Mode = new() { Replicated = new() { Replicas = (ulong)scale } } });
                story.Settle();
                if (scale % 2 == 0)
                    story.Obey();
                story.Settle();
            }

            var ranges = story.State.Networks.Values.SelectMany(n => n.Ipam.Config).Select(c => IpSubnet.Parse(c.Subnet)!.Value).ToList();
            var held = story.Tasks.Where(t => !t.IsGone).SelectMany(t => t.NetworksAttachments)
                .Select(a => a.Addresses[0])
                .Concat(services.SelectMany(s => story.State.Services[s].Endpoint.VirtualIps).Select(v => v.Addr)).ToList();
            return ranges.Select((r, i) => ranges.Skip(i + 1).All(other => !other.Overlaps(r))).All(disjoint => disjoint)
                && held.Distinct().Count() == held.Count && story.Tasks.All(t => t.Status.State != TaskState.New);
        }));

    private void Uses(int node, params string[] ranges)
    {
        var known = scene.State.Nodes[new($"node-{node}")].Description!;
        var used = ranges.Select(r => new UsedRange { Subnet = r, By = $"a route to {r}" });
        scene.Do(new RegisterNode(new($"node-{node}"), known with { UsedRanges = [.. used] }, "") { At = scene.Now });
    }

    private IEnumerable<string?> Subnets(NetworkId id) => scene.State.Networks[id].Ipam.Config.Select(c => c.Subnet);
}
