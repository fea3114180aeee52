using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Tests.Unit.Cli.Commands.Nodes.Restarts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade;

public sealed class NodeUpgradeCommandTests
{
    [Fact]
    public async Task All_nodes_are_upgraded_in_order_with_a_long_heartbeat_and_each_manager_is_unlocked()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 1);

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(
            "install host4 20s, install host2 20s, unlock host2, install host3 20s, unlock host3, install host1 20s, unlock host1",
            string.Join(", ", servers.Acts));
        AssertReleased(servers);
        Assert.EndsWith("4 nodes run orch 0.16.0.\n", result.Out, StringComparison.Ordinal);
        Assert.Matches(@"ProxyJump=root@10\.0\.0\.1 .* -l root -- 10\.0\.0\.4 ", servers.Logins);
        Assert.DoesNotContain(FakeServers.Key, servers.Logins + result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--all --yes")]
    [InlineData("host3 --dry-run")]
    public async Task A_cluster_with_nodes_before_the_oldest_release_is_refused_with_their_names(string arguments)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 2);
        servers[1].Version = servers[2].Version = "0.14.0";

        var result = await servers.UpgradeAsync(arguments);

        Assert.Equal((1, 0UL), (result.Code, servers.Swarm.Version.Index));
        Assert.Matches(@"^host1: .*0\.14\.0\nhost2: .*0\.14\.0\n", result.Error);
        Assert.Contains(OldestRelease.Advice, result.Error, StringComparison.Ordinal);
        Assert.Empty(servers.Acts);
    }

    [Fact]
    public async Task A_worker_that_was_off_follows_the_upgraded_managers()
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);
        (servers[1].Version, servers[2].Version) = ("0.16.0", "0.13.0");

        var result = await servers.UpgradeAsync("host2 --yes");

        Assert.Equal((0, "0.16.0"), (result.Code, servers[2].Version));
    }

    [Theory]
    [InlineData("--all --dry-run --yes", 0, "")]
    [InlineData("--all", 1, "there is no terminal to prompt on: add --yes to run this plan\n")]
    public async Task Without_consent_the_plan_is_printed_and_nothing_changes(string arguments, int code, string error)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);

        var result = await servers.UpgradeAsync(arguments, input: "y\n");

        Assert.Equal((code, error), (result.Code, result.Error));
        Assert.Matches(@"host2 +worker +0.15.0 +root@10.0.0.2 via root@10.0.0.1 +orch_0.16.0_amd64.deb\nhost1 +leader ", result.Out);
        Assert.Contains("The cluster has 1 manager. While a manager restarts, commands fail", result.Out, StringComparison.Ordinal);
        Assert.Empty(servers.Acts);
        Assert.Equal(0UL, servers.Swarm.Version.Index);
    }

    [Theory]
    [InlineData("--yes", "specify either the nodes to upgrade or --all, but not both\n")]
    [InlineData("--all host1", "specify either the nodes to upgrade or --all, but not both\n")]
    [InlineData("elsewhere id- --ssh host1", "node elsewhere not found\nnode id- is ambiguous (2 matches found): use its id\n"
        + "invalid value 'host1' for --ssh: write NODE=[USER@]HOST[:PORT]\n")]
    [InlineData("host2 --yes --ssh host2=admin@10.0.0.1", "host2: no ssh login reaches it (admin@10.0.0.1: that host is another node "
        + "(id-host1)): specify one with --ssh host2=USER@HOST\nNo node was upgraded.\n")]
    public async Task Wrong_names_and_logins_are_refused(string arguments, string error)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);

        var result = await servers.UpgradeAsync(arguments);

        Assert.Equal((1, error), (result.Code, result.Error));
        Assert.Empty(servers.Acts);
    }

    [Fact]
    public async Task The_upgrade_stops_at_a_node_that_does_not_come_back_and_puts_the_heartbeat_back()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 0);
        servers[2].OnInstall = () =>
        {
            servers[2].IsAway = true;
            return 0;
        };

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal(1, result.Code);
        Assert.StartsWith("host2 is not back after 3m0s: its daemon does not respond\n", result.Error, StringComparison.Ordinal);
        Assert.Equal(["install host2 20s"], servers.Acts);
        AssertReleased(servers);
    }

    [Fact]
    public async Task A_failed_installation_stops_the_upgrade_and_a_lost_connection_does_not()
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 2);
        servers[2].OnInstall = () => servers.Restart(servers[2]) + 255;
        servers[3].OnInstall = () => 1;

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal(1, result.Code);
        Assert.Contains("host2: is back with orch 0.16.0", result.Out, StringComparison.Ordinal);
        Assert.Contains("host3 is not upgraded, and the upgrade stops here", result.Error, StringComparison.Ordinal);
        Assert.Equal(["install host2 20s", "install host3 20s"], servers.Acts);
        AssertReleased(servers);
    }

    [Fact]
    public async Task A_repeat_takes_the_key_from_another_manager_unlocks_its_own_and_continues()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 0);
        servers.Swarm = servers.Swarm with { Spec = UpgradeLabels.Hold(servers.Swarm.Spec, "killed/7") };
        servers.Restart(servers[1]);
        servers[2].Version = "0.16.0";

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(["unlock host1", "install host3 20s", "unlock host3"], servers.Acts);
        AssertReleased(servers);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    public async Task A_repeat_asks_for_the_key_if_the_locked_manager_is_needed_for_a_majority(int managers, int locked)
    {
        await using var servers = await FakeServers.StartAsync(managers, workers: 0);
        servers.Swarm = servers.Swarm with { Spec = UpgradeLabels.Hold(servers.Swarm.Spec, "killed/7") };
        servers[1].Version = "0.16.0";
        servers.Restart(servers[locked]);

        Assert.Contains("no unlock key was given", (await servers.UpgradeAsync("--all --yes")).Error, StringComparison.Ordinal);
        var result = await servers.UpgradeAsync("--all --yes", input: FakeServers.Key + "\n");

        Assert.Equal(0, result.Code);
        Assert.Equal([$"unlock host{locked}"], servers.Acts);
        AssertReleased(servers);
    }

    [Fact]
    public async Task A_second_upgrade_is_refused_while_the_first_renews_its_lease()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 0);
        var reads = 0;
        servers.OnSwarmRead = () =>
            servers.Swarm = servers.Swarm with { Spec = UpgradeLabels.Hold(servers.Swarm.Spec, $"other/{reads++ / 10}") };

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal(1, result.Code);
        Assert.StartsWith("another 'orch node upgrade' ", result.Error, StringComparison.Ordinal);
        Assert.Empty(servers.Acts);
        Assert.Equal(0UL, servers.Swarm.Version.Index);
    }

    [Fact]
    public async Task An_upgrade_whose_lease_was_taken_over_restarts_no_further_node_and_leaves_the_lease_alone()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 0);
        servers[2].OnInstall = () =>
        {
            servers.Swarm = servers.Swarm with { Spec = UpgradeLabels.Hold(servers.Swarm.Spec, "other/1") };
            return servers.Restart(servers[2]);
        };

        var result = await servers.UpgradeAsync("--all --yes");

        Assert.Equal(1, result.Code);
        Assert.Equal(["install host2 20s", "unlock host2"], servers.Acts);
        Assert.Equal("other/1", UpgradeLabels.FindLease(servers.Swarm.Spec));
    }

    private static void AssertReleased(FakeServers servers)
    {
        Assert.Empty(servers.Swarm.Spec.Labels);
        Assert.Equal(TimeSpan.FromSeconds(1), servers.Swarm.Spec.Dispatcher.HeartbeatPeriod);
    }
}
