using System.Net;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Tests.Unit.Cli.Commands.Nodes.Restarts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Reboot;

public sealed class NodeRebootCommandTests
{
    [Fact]
    public async Task All_nodes_reboot_in_order_with_the_usual_heartbeat_and_each_manager_is_unlocked()
    {
        await using var servers = await FakeServers.StartAsync(managers: 2, workers: 1);
        servers[3].OnReboot = () => servers.Reboot(servers[3]) + 255;

        var result = await servers.RebootAsync("--all", "--yes");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(["reboot host3 1s", "reboot host2 1s", "unlock host2", "reboot host1 1s", "unlock host1"], servers.Acts);
        Assert.Empty(servers.Swarm.Spec.Labels);
        Assert.DoesNotContain(FakeServers.Key, servers.Logins + result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--all --yes --dry-run", 0)]
    [InlineData("--all", 1)]
    [InlineData("--yes", 1)]
    [InlineData("--all --yes --timeout 0s", 1)]
    [InlineData("--all --yes --ignore typo", 1)]
    public async Task Without_consent_or_with_wrong_flags_nothing_changes(string arguments, int code)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);

        var result = await servers.RebootAsync(arguments.Split(' '));

        Assert.Equal((code, 0UL), (result.Code, servers.Swarm.Version.Index));
        Assert.Empty(servers.Acts);
    }

    [Theory]
    [InlineData("stays away")]
    [InlineData("does not reboot")]
    [InlineData("refuses")]
    [InlineData("loses a replica")]
    public async Task The_reboots_stop_at_the_first_node_that_is_not_back_and_name_the_remaining_nodes(string fault)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 2);
        servers[2].OnReboot = () =>
        {
            servers[2].IsAway = fault == "stays away";
            servers[2].Boots += fault == "loses a replica" ? 1 : 0;
            servers.Services = fault == "loses a replica" ? [RebootScene.Replicated("web", 1, 2)] : [];
            return fault == "refuses" ? 1 : 0;
        };

        var result = await servers.RebootAsync("--all", "--yes", "--timeout", "5s", "--ssh-option", "User=a b");

        Assert.Equal(1, result.Code);
        Assert.Equal(["reboot host2 1s"], servers.Acts);
        var rest = fault == "refuses" ? "host2 host3 host1" : "host3 host1";
        Assert.Matches($@"orch -H \S+ node reboot --ssh-option 'User=a b' --timeout 5s {rest}\n\z", result.Error);
        Assert.Equal(fault == "loses a replica", result.Error.Contains(" web ", StringComparison.Ordinal));
        Assert.Empty(servers.Swarm.Spec.Labels);
    }

    [Fact]
    public async Task A_service_that_lacks_replicas_stops_the_reboots_before_the_first_unless_it_is_ignored()
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);
        servers.Services = [RebootScene.Replicated("web", 1, 2)];

        Assert.Equal((1, 0), ((await servers.RebootAsync("host2", "--yes")).Code, servers.Acts.Count));
        Assert.Equal((0, 1), ((await servers.RebootAsync("host2", "--yes", "--ignore", "web")).Code, servers.Acts.Count));
    }

    [Fact]
    public async Task A_repeat_takes_a_killed_command_s_lease_over_and_first_unlocks_the_manager_that_it_has_left()
    {
        await using var servers = await FakeServers.StartAsync(managers: 3, workers: 0);
        servers.Swarm = servers.Swarm with { Spec = UpgradeLabels.Hold(servers.Swarm.Spec, "killed/7") };
        servers.Reboot(servers[3]);

        var result = await servers.RebootAsync("host2", "host3", "--yes");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Equal(["unlock host3", "reboot host2 1s", "unlock host2", "reboot host3 1s", "unlock host3"], servers.Acts);
    }

    [Theory]
    [InlineData(null, 0, 2)]
    [InlineData("other/1", 1, 1)]
    public async Task A_lease_that_has_lapsed_during_a_reboot_is_acquired_again_unless_another_command_has_it(
        string? lease, int code, int reboots)
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 2);
        servers[2].OnReboot = () =>
        {
            var spec = lease is null ? UpgradeLabels.Release(servers.Swarm.Spec) : UpgradeLabels.Hold(servers.Swarm.Spec, lease);
            servers.Swarm = servers.Swarm with { Spec = spec, Version = new(servers.Swarm.Version.Index + 1) };
            return servers.Reboot(servers[2]);
        };

        var result = await servers.RebootAsync("host2", "host3", "--yes");

        Assert.Equal((code, reboots, lease), (result.Code, servers.Acts.Count, UpgradeLabels.FindLease(servers.Swarm.Spec)));
    }

    [Fact]
    public async Task The_command_s_own_host_reboots_last_without_the_lease_and_the_command_claims_no_success()
    {
        await using var servers = await FakeServers.StartAsync(managers: 1, workers: 1);
        servers[2].Identity = $"{Dns.GetHostName()} {(await File.ReadAllTextAsync("/proc/sys/kernel/random/boot_id")).Trim()}";
        servers[2].OnReboot = () => servers.Swarm.Spec.Labels.Count;

        var result = await servers.RebootAsync("--all", "--yes");

        Assert.Equal(1, result.Code);
        Assert.StartsWith("host2 reboots", result.Error, StringComparison.Ordinal);
        Assert.Equal(["reboot host1 1s", "unlock host1", "reboot host2 1s"], servers.Acts);
    }
}
