using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Encryption;

public sealed class WireGuardTableTests
{
    [Fact]
    public void Nodes_get_each_new_key_and_lose_those_of_nodes_that_leave_or_are_removed()
    {
        var cluster = new WireGuardScene(nodes: 3);
        var dispatch = new DispatchScene(cluster.Scene);
        Assert.Null(Table(dispatch, 1).WireGuard);
        cluster.Settle(new() { Enabled = true });
        Assert.Equal(["key 1 of 2", "key 1 of 3"], Keys());
        cluster.Settle(new() { Enabled = true, ForceRotate = 1 });
        Assert.Equal(["key 5 of 2", "key 5 of 3"], Keys());
        cluster.Do(new RemoveNode(WireGuardScene.Id(2), Force: true) { At = Scene.Start });
        Assert.Equal(["key 5 of 3"], Keys());
        cluster.Do(new LeaveNode(WireGuardScene.Id(3)) { At = Scene.Start });
        Assert.Empty(Keys());

        IEnumerable<string> Keys() => Table(dispatch, 1).Paths.Select(path => path.WireGuard?.Current?.PublicKey).OfType<string>();
    }

    [Fact]
    public void A_node_that_can_only_call_out_is_a_peer_of_all_nodes_and_is_dialled_inside_WireGuard()
    {
        var cluster = new WireGuardScene(nodes: 70);
        var dispatch = new DispatchScene(cluster.Scene);
        cluster.Register(40, description => description with { IsBehindNat = true });
        Assert.Equal("198.18.0.40:2377", WireGuardNodes.DialAddress(cluster.Scene.State.Nodes[WireGuardScene.Id(40)]));
        Assert.DoesNotContain("198.18.0.40", Table(dispatch, 60).Peers);

        cluster.Settle(new() { Enabled = true });
        Assert.Equal("241.0.0.40:2377", WireGuardNodes.DialAddress(cluster.Scene.State.Nodes[WireGuardScene.Id(40)]));
        Assert.Contains(Table(dispatch, 60).Paths, path => path.WireGuard is { Address: "241.0.0.40", CallsOut: true });
        var own = Table(dispatch, 40);
        Assert.Equal(69, own.Paths.Count);
        Assert.Equal(new WireGuardTable(cluster.Status) { Relay = "241.0.0.1", ClusterPort = 2377 }, own.WireGuard);

        cluster.Do(new RemoveNode(WireGuardScene.Id(40), Force: true) { At = Scene.Start });
        Assert.DoesNotContain("198.18.0.40", Table(dispatch, 60).Peers);
    }

    private static OverlayTable Table(DispatchScene dispatch, int node)
    {
        dispatch[node].Next();
        return dispatch[node].Overlay;
    }
}
