using Orchestrator.Manager.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class OverlayPlanTests
{
    private readonly Scene scene = new(nodes: 3);

    public OverlayPlanTests()
    {
        foreach (var i in Enumerable.Range(1, 3))
            Register(i, $"192.0.2.{i}:2377");
    }

    [Fact]
    public void A_node_knows_the_tasks_elsewhere_on_its_networks_from_their_placement_until_they_are_gone()
    {
        var front = scene.Network("front");
        var id = scene.Create(Scene.On(Scene.Spec("web", 3), "front"));
        scene.Settle();
        var table = Plan(1, front);
        Assert.Equal(("192.0.2.1", 4789), (table.Address, table.Port));
        Assert.Equal(["192.0.2.2", "192.0.2.3"], table.Peers);
        Assert.Equal(Elsewhere(1), table.Endpoints);
        Assert.Equal(2, table.Endpoints.Count);

        scene.Obey();
        Assert.True(table.Matches(Plan(1, front))); // that they run now changes no way
        scene.Do(new RemoveService(id) { At = scene.Now });
        scene.Settle();
        Assert.True(table.Matches(Plan(1, front))); // they still answer what they were asked
        scene.Obey();
        Assert.Empty(Plan(1, front).Endpoints);
    }

    [Fact]
    public void Of_other_networks_a_node_knows_only_the_backends_of_published_ports()
    {
        scene.Network("front");
        scene.Create(Scene.On(Scene.Spec("inner", 3), "front"));
        scene.Settle();
        Assert.Empty(Plan(1).Endpoints);
        scene.Create(Scene.Publishing(Scene.On(Scene.Spec("outer", 3), "front"), new PortConfig { TargetPort = 80, PublishedPort = 8080 }));
        scene.Settle();
        Assert.Equal(2, Plan(1).Endpoints.Count);
    }

    [Fact]
    public void The_operators_data_address_goes_before_the_one_of_the_cluster_port()
    {
        Register(2, "192.0.2.2:2377", "198.51.100.2");
        Assert.Equal(["198.51.100.2", "192.0.2.3"], Plan(1).Peers);
        Assert.Equal("198.51.100.2", Plan(2).Address);
    }

    [Theory]
    [InlineData("127.0.0.1:2377")]
    [InlineData("[2001:db8::2]:2377")]
    public void A_node_that_no_tunnel_reaches_is_nobodys_peer_and_has_none(string address)
    {
        var front = scene.Network("front");
        scene.Create(Scene.On(Scene.Spec("web", 3), "front"));
        scene.Settle();
        Register(2, address);
        Assert.Equal(["192.0.2.3"], Plan(1, front).Peers);
        Assert.Single(Plan(1, front).Endpoints);
        Assert.Equal(("", 0, 0), (Plan(2, front).Address, Plan(2, front).Peers.Count, Plan(2, front).Endpoints.Count));
    }

    [Fact]
    public void Only_a_node_with_an_encrypted_network_gets_the_others_keys()
    {
        foreach (var i in Enumerable.Range(1, 2))
            Register(i, $"192.0.2.{i}:2377", key: $"key {i}");
        var plain = scene.Network("plain");
        var sealedOne = scene.Network("sealed", options: new() { ["encrypted"] = "" });
        scene.Settle();
        Assert.Empty(Plan(1, plain).Keys);
        Assert.Equal([new PeerKey("192.0.2.2", "key 2")], Plan(1, plain, sealedOne).Keys);
        Assert.Equal([false, true], Plan(1, plain, sealedOne).Networks.Select(n => n.Encrypted));
    }

    [Fact]
    public void A_cluster_of_one_has_no_peers_and_knows_its_tunnel_ids_all_the_same()
    {
        var alone = new Scene();
        alone.Do(new RegisterNode(new("node-1"), new(), "192.0.2.1:2377") { At = alone.Now });
        alone.Network("front");
        alone.Settle();
        var table = OverlayPlan.Part(OverlayPlan.BuildAll(alone.State), new("node-1"), [.. alone.State.Networks.Values]);
        Assert.Empty(table.Peers);
        Assert.Equal(alone.State.Networks.Count, table.Networks.Select(n => n.Vxlan).Distinct().Count());
    }

    [Fact]
    public void A_node_probes_the_next_ones_that_answer_probes()
    {
        foreach (var (node, release) in new[] { (1, "0.11.0"), (2, "0.10.0"), (3, "0.11.0") })
        {
            var description = scene.State.Nodes[new($"node-{node}")].Description! with { Engine = new() { EngineVersion = release } };
            scene.Do(new RegisterNode(new($"node-{node}"), description, $"192.0.2.{node}:2377", "") { At = scene.Now });
        }

        Assert.Equal(["192.0.2.3"], Plan(1).Probed);
        Assert.Empty(Plan(2).Probed);
        Assert.Equal(["192.0.2.1"], Plan(3).Probed);
    }

    private void Register(int node, string address, string data = "", string? key = null) =>
        scene.Do(
            new RegisterNode(
                new($"node-{node}"), scene.State.Nodes[new($"node-{node}")].Description! with { TunnelKey = key }, address, data)
            {
                At = scene.Now,
            });

    private OverlayTable Plan(int node, params NetworkId[] existing) =>
        OverlayPlan.Part(OverlayPlan.BuildAll(scene.State), new($"node-{node}"), [.. existing.Select(n => scene.State.Networks[n])]);

    private IEnumerable<RemoteEndpoint> Elsewhere(int node) => scene.State.Tasks.Scan().Where(t => t.NodeId != new NodeId($"node-{node}"))
        .Select(t => new RemoteEndpoint(
            t.NetworksAttachments[0].NetworkId, t.NetworksAttachments[0].Addresses[0].Split('/')[0], $"192.0.2.{t.NodeId.Value[^1]}"));
}
