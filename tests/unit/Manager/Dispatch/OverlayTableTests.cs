using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

public sealed class OverlayTableTests
{
    private readonly Scene scene = new(nodes: 3);
    private readonly DispatchScene dispatch;

    public OverlayTableTests()
    {
        dispatch = new(scene);
        foreach (var i in Enumerable.Range(1, 3))
            Register(i, $"192.0.2.{i}:2377");
    }

    [Fact]
    public void A_node_knows_the_tasks_elsewhere_on_its_networks_from_their_placement_until_they_are_gone()
    {
        scene.Network("front");
        var id = scene.Create(Scene.On(Scene.Spec("web", 3), "front"));
        scene.Settle();
        var table = Plan(1);
        Assert.Equal(("192.0.2.1", 4789), (table.Address, table.Port));
        Assert.Equal(["192.0.2.2", "192.0.2.3"], table.Peers);
        Assert.Equal(Elsewhere(1).Order(TableOrder.Endpoints), table.Endpoints);
        Assert.Equal(2, table.Endpoints.Count);

        scene.Obey();
        Assert.Same(table, Plan(1)); // that they run now changes no way
        scene.Do(new RemoveService(id) { At = scene.Now });
        scene.Settle();
        Assert.Same(table, Plan(1)); // they still answer what they were asked
        scene.Obey();
        Assert.Empty(Plan(1).Endpoints);
    }

    [Fact]
    public void Of_other_networks_a_node_knows_only_the_backends_of_published_ports()
    {
        scene.Network("front");
        scene.Create(Elsewhere(Scene.On(Scene.Spec("inner", 2), "front")));
        scene.Settle();
        Assert.Empty(Plan(1).Endpoints);
        var port = new PortConfig { TargetPort = 80, PublishedPort = 8080 };
        scene.Create(Elsewhere(Scene.Publishing(Scene.On(Scene.Spec("outer", 2), "front"), port)));
        scene.Settle();
        Assert.Equal(2, Plan(1).Endpoints.Count);
    }

    [Fact]
    public void The_operators_data_address_goes_before_the_one_of_the_cluster_port()
    {
        Register(2, "192.0.2.2:2377", "198.51.100.2");
        Assert.Equal(["192.0.2.3", "198.51.100.2"], Plan(1).Peers);
        Assert.Equal("198.51.100.2", Plan(2).Address);
    }

    [Theory]
    [InlineData("127.0.0.1:2377")]
    [InlineData("[2001:db8::2]:2377")]
    public void A_node_that_no_tunnel_reaches_is_nobodys_peer_and_has_none(string address)
    {
        scene.Network("front");
        scene.Create(Scene.On(Scene.Spec("web", 3), "front"));
        scene.Settle();
        Register(2, address);
        Assert.Equal(["192.0.2.3"], Plan(1).Peers);
        Assert.Single(Plan(1).Endpoints);
        Assert.Equal(("", 0, 0), (Plan(2).Address, Plan(2).Peers.Count, Plan(2).Endpoints.Count));
    }

    [Fact]
    public void Only_a_node_with_an_encrypted_network_gets_the_others_keys()
    {
        foreach (var i in Enumerable.Range(1, 2))
            Register(i, $"192.0.2.{i}:2377", key: $"key {i}");
        scene.Network("plain");
        scene.Network("sealed", options: new() { ["encrypted"] = "" });
        scene.Create(Scene.On(Scene.Spec("first"), "plain") with { Mode = new() { Global = new() } });
        scene.Settle();
        Assert.Empty(Plan(1).Keys);
        scene.Create(Scene.On(Scene.Spec("second"), "sealed") with { Mode = new() { Global = new() } });
        scene.Settle();
        Assert.Equal([new PeerKey("192.0.2.2", "key 2")], Plan(1).Keys);
        Assert.Equal([false, true], Plan(1).Networks.Select(n => n.Encrypted));
    }

    [Fact]
    public void A_cluster_of_one_has_no_peers_and_knows_its_tunnel_ids_all_the_same()
    {
        var alone = new Scene();
        alone.Do(new RegisterNode(new("node-1"), new(), "192.0.2.1:2377") { At = alone.Now });
        alone.Network("front");
        alone.Network("back");
        alone.Create(Scene.On(Scene.Spec("web"), "front", "back"));
        alone.Settle();
        var table = new DispatchScene(alone)[1].Next()!.Overlay!;
        Assert.Empty(table.Peers);
        Assert.Equal(2, table.Networks.Select(n => n.Vxlan).Distinct().Count());
    }

    [Fact]
    public void A_node_probes_the_next_ones()
    {
        Assert.Equal(["192.0.2.2", "192.0.2.3"], Plan(1).Probed.Order(StringComparer.Ordinal));
        Assert.Equal(["192.0.2.1", "192.0.2.2"], Plan(3).Probed.Order(StringComparer.Ordinal));
    }

    private void Register(int node, string address, string data = "", string? key = null) =>
        scene.Do(
            new RegisterNode(
                new($"node-{node}"), scene.State.Nodes[new($"node-{node}")].Description! with { TunnelKey = key }, address, data)
            {
                At = scene.Now,
            });

    private OverlayTable Plan(int node)
    {
        dispatch[node].Next();
        return dispatch[node].Overlay;
    }

    private static ServiceSpec Elsewhere(ServiceSpec spec) =>
        spec with { TaskTemplate = spec.TaskTemplate with { Placement = new() { Constraints = ["node.id!=node-1"] } } };

    private IEnumerable<RemoteEndpoint> Elsewhere(int node) => scene.State.Tasks.Scan().Where(t => t.NodeId != new NodeId($"node-{node}"))
        .Select(t => new RemoteEndpoint(
            t.NetworksAttachments[0].NetworkId, t.NetworksAttachments[0].Addresses[0].Split('/')[0], $"192.0.2.{t.NodeId.Value[^1]}"));
}
