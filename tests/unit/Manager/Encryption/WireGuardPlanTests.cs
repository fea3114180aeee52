using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Tests.Unit.Manager.Encryption;

public sealed class WireGuardPlanTests
{
    private static readonly WireGuardConfig On = new() { Enabled = true };

    private readonly WireGuardScene cluster = new(nodes: 3);

    [Fact]
    public void Plain_packets_are_refused_only_after_all_nodes_have_switched()
    {
        var steps = cluster.Settle(On);
        Assert.Equal(
            [
                (WireGuardStage.Keying, false), (WireGuardStage.Accepting, false), (WireGuardStage.Switching, false),
                (WireGuardStage.Settled, true),
            ],
            steps.Select(step => (step.Stage, step.IsEnforced)));
        Assert.Equal(["241.0.0.1", "241.0.0.2", "241.0.0.3"], cluster.Scene.State.Nodes.Values.Select(node => node.WireGuardAddr!));
    }

    [Fact]
    public void A_new_cluster_is_encrypted_from_its_first_entry() =>
        Assert.True(new Scene(swarm: new() { Id = "swarm", Spec = new() { WireGuard = On } }).State.Swarm!.WireGuard!.IsEnforced);

    [Fact]
    public void Keys_are_rotated_by_command_and_by_age_on_alternating_ports_and_never_in_the_clear()
    {
        cluster.Settle(On);
        var version = cluster.Scene.State.Swarm!.Version;
        cluster.Scene.Now += On.KeyExpiry - TimeSpan.FromSeconds(1);
        Assert.Empty(cluster.Settle());
        cluster.Scene.Advance(1);
        Assert.All(cluster.Settle(), step => Assert.True(step.IsEnforced));
        Assert.Equal((51821, version), (cluster.Status.Current!.Port, cluster.Scene.State.Swarm!.Version));
        Assert.Equal(4, cluster.Settle(On with { ForceRotate = 1 }).Count);
        Assert.Equal(51820, cluster.Status.Current!.Port);
    }

    [Fact]
    public void A_silent_node_holds_up_the_switch_but_no_rotation()
    {
        var silent = new SetNodeState(WireGuardScene.Id(3), NodeState.Down, "", Scene.Start) { At = Scene.Start };
        cluster.Do(silent);
        Assert.Equal(WireGuardStage.Keying, Assert.Single(cluster.Settle(On)).Stage);
        Assert.Equal(silent.Id, Assert.Single(WireGuardProgress.Missing(cluster.Status, cluster.Scene.State.Nodes.Values)).Id);
        cluster.Finish(3);
        cluster.Settle();
        cluster.Do(silent);
        Assert.Equal(WireGuardStage.Settled, cluster.Settle(On with { ForceRotate = 1 })[^1].Stage);
    }

    [Fact]
    public void A_switch_that_a_node_cannot_finish_can_get_other_ports_or_be_taken_back()
    {
        cluster.Settle(On, except: 2);
        Assert.Equal(4000, Assert.Single(cluster.Settle(On with { Port = 4000 }, except: 2)).Next!.Port);
        Assert.All(cluster.Settle(new()), step => Assert.False(step.IsEnforced));
        Assert.Equal("off", WireGuardProgress.Describe(cluster.Status));
    }

    [Fact]
    public void Nodes_accept_plain_packets_before_any_node_sends_them()
    {
        cluster.Settle(On);
        Assert.Equal(
            [(WireGuardStage.Accepting, true), (WireGuardStage.Switching, true), (WireGuardStage.Settled, false)],
            cluster.Settle(new()).Select(step => (step.Stage, step.HasLinks)));
    }

    [Fact]
    public void An_update_by_a_stock_client_leaves_the_encryption_on()
    {
        cluster.Settle(On);
        cluster.Do(cluster.Update(null));
        Assert.Empty(cluster.Settle());
        Assert.True(cluster.Scene.State.Swarm!.Spec.WireGuard!.Enabled);
    }

    [Theory]
    [InlineData(65535, 60, "WireGuard.Port")]
    [InlineData(-1, 60, "WireGuard.Port")]
    [InlineData(4788, 60, "WireGuard.Port")]
    [InlineData(4790, 60, "WireGuard.Port")]
    [InlineData(5999, 60, "WireGuard.Port")]
    [InlineData(51820, 59, "WireGuard.KeyExpiry")]
    public void Settings_that_cannot_work_are_refused(int port, int seconds, string member)
    {
        var published = new PortConfig { TargetPort = 1, PublishedPort = 6000, Protocol = "udp" };
        cluster.Scene.Create(Scene.Publishing(Scene.Spec("vpn"), published));
        var update = cluster.Update(On with { Port = port, KeyExpiry = TimeSpan.FromSeconds(seconds) });
        Assert.Equal(member, Assert.Single(Preflight.Check(cluster.Scene.State, update)!.Problems).Where);
    }

    [Fact]
    public void A_node_that_can_only_call_out_is_not_promoted()
    {
        cluster.Register(2, description => description with { IsBehindNat = true });
        var node = cluster.Scene.State.Nodes[WireGuardScene.Id(2)];
        var promotion = new UpdateNode(node.Id, node.Version.Index, node.Spec with { Role = NodeRole.Manager }) { At = Scene.Start };
        Assert.Contains("host-2 is behind NAT", Refusal(promotion), StringComparison.Ordinal);
    }

    private string Refusal(Command command) => Preflight.Check(cluster.Scene.State, command)!.Message;
}
