using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Encryption;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class NodeNumberTests
{
    private readonly WireGuardScene cluster = new(nodes: 3);

    [Fact]
    public void A_node_with_an_IPv4_address_of_its_own_has_that_as_its_number()
    {
        var node = Register(1, "203.0.113.1:2377");
        Assert.Equal((null, "203.0.113.1", null), (node.Number, TunnelAddress.From(node), TunnelAddress.PathOf(node)));
    }

    [Fact]
    public void Nodes_behind_NAT_and_with_IPv6_get_different_numbers_and_keep_them()
    {
        var (translated, ipv6) = (Register(1, "203.0.113.1:2377", bound: "10.0.0.2"), Register(2, "[2001:db8::2]:2377"));
        Assert.All([translated, ipv6], node => Assert.StartsWith("240.", node.Number, StringComparison.Ordinal));
        Assert.NotEqual(translated.Number, ipv6.Number, StringComparer.Ordinal);
        Assert.Equal(new(translated.Number!, "203.0.113.1") { Bound = "10.0.0.2" }, TunnelAddress.PathOf(translated));
        Assert.Equal(ipv6.Number, Register(2, "[2001:db8::22]:2377").Number);
    }

    [Fact]
    public void Of_two_nodes_with_one_private_address_the_later_one_gets_a_number()
    {
        Register(1, "192.168.1.5:2377");
        Assert.NotNull(Register(2, "192.168.1.5:2377").Number);
        Assert.Null(Register(1, "192.168.1.5:2377").Number);
    }

    private Node Register(int node, string address, string? bound = null)
    {
        var id = WireGuardScene.Id(node);
        cluster.Do(new RegisterNode(id, cluster.Scene.State.Nodes[id].Description!, address) { At = cluster.Scene.Now, BoundAddress = bound });
        return cluster.Scene.State.Nodes[id];
    }
}
