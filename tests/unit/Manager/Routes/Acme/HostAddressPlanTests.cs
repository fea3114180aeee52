using System.Net;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Routes.Acme;

public sealed class HostAddressPlanTests
{
    [Theory]
    [InlineData("192.0.2.1", null)]
    [InlineData("198.51.100.7", null)]
    [InlineData("", "shop.example has no address in DNS")]
    [InlineData("203.0.113.9", "shop.example points to 203.0.113.9, which is no node")]
    [InlineData("192.0.2.1 2001:db8::9 203.0.113.9", "shop.example points to 2001:db8::9 and 203.0.113.9, which are no nodes")]
    [InlineData("192.0.2.1 192.0.2.2", "shop.example points to 192.0.2.2, and node host-2 runs no proxy")]
    [InlineData("192.0.2.3", "shop.example points to 192.0.2.3, and node host-3 is down")]
    public void An_address_is_right_if_a_proxy_or_a_trusted_load_balancer_has_it(string addresses, string? problem) =>
        Assert.Equal(problem, Judge(new() { NodeLabel = "edge", TrustedProxies = ["198.51.100.0/24"] }, addresses));

    [Fact]
    public void A_proxy_on_another_port_is_named() =>
        Assert.EndsWith("where the proxy has port 8080 instead of 80", Judge(new() { HttpPort = 8080 }, "192.0.2.1"));

    private static string? Judge(ProxyConfig proxy, string addresses)
    {
        var scene = new Scene();
        scene.Create(Sites.Service("web", Sites.Routes("shop.example")));
        Node[] nodes =
        [
            Sites.Node(1) with { Spec = new() { Labels = new Dictionary<string, string> { ["edge"] = "" } } }, Sites.Node(2),
            Sites.Node(3) with { Status = new() { State = NodeState.Down, Addr = "192.0.2.3" } },
        ];
        ClusterState state = scene.State with
        {
            Nodes = nodes.Aggregate(scene.State.Nodes, (all, node) => all.SetItem(node.Id, node)),
            Swarm = scene.State.Swarm! with { Spec = new() { Proxy = proxy } },
        };
        var resolved = addresses.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse);
        return HostAddressPlan.Judge(state, "shop.example", resolved).Problem;
    }
}
