using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Hosts whose kernel state other programs change.</summary>
public sealed class ReconciliationTests
{
    [Fact]
    public async Task Every_kind_of_object_is_repaired_after_the_kernels_notification()
    {
        await using var world = await TunnelWorld.CreateAsync();
        world.Far.RemoveFirewall(); // a flush removes it, and nobody loads it again
        var right = Describe(world.Far);
        foreach (var (number, (_, name, command)) in KernelFaults.All.Index())
        {
            Sh(world.Far, KernelFaults.Script(command, number));
            Assert.True(Describe(world.Far) != right, $"\"{name}\" has changed nothing");
            await world.Far.Networks.FollowHostAsync();
            Assert.Equal($"{name}\n{right}", $"{name}\n{Describe(world.Far)}");
        }

        await world.AssertConnectedAsync();
        Assert.Empty(world.Far.Conditions.Current);
    }

    [Fact]
    public async Task A_peer_that_comes_or_goes_changes_the_packet_rules_without_a_rebuild()
    {
        await using var world = await TunnelWorld.CreateAsync();
        var table = await world.TableAsync(world.Far, isEncrypted: false);
        var (right, handles) = (Describe(world.Far), TableHandles());
        await world.Far.Networks.ApplyTunnelsAsync(table with { Peers = table.Peers.Add(IPAddress.Parse("198.51.100.77")) }, default);
        // The sets of senders and of tunnel ends, and its own rules: for its tasks, and for its proxy.
        Assert.Equal(4, Rules().Count(line => line.Contains("198.51.100.77", StringComparison.Ordinal)));
        await world.AssertConnectedAsync();
        await world.Far.Networks.ApplyTunnelsAsync(table, default);
        Assert.Equal((right, handles), (Describe(world.Far), TableHandles()));

        string[] Rules() => NetworkWorld.In(world.Far.HostNs, "nft", "--handle", "list", "ruleset").Split('\n');

        string TableHandles() => string.Join('\n', Rules().Where(line => line.StartsWith("table", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_loop_repairs_by_itself_and_changes_nothing_that_is_right()
    {
        await using var world = await TunnelWorld.CreateAsync();
        world.Far.RemoveFirewall(); // a flush removes it, and nobody loads it again
        var right = Describe(world.Far);
        var repairs = (await world.Far.Networks.CountAsync()).Repairs;
        Sh(world.Far, "ip link add other type bridge; nft add table ip other");
        await world.Far.Networks.FollowHostAsync();
        Assert.Equal(repairs, (await world.Far.Networks.CountAsync()).Repairs);

        using var stop = new CancellationTokenSource();
        var watching = world.Far.Networks.WatchAsync(stop.Token);
        try
        {
            foreach (var command in (string[])["ip rule delete priority 4789", "nft flush ruleset"])
            {
                Sh(world.Far, command);
                await Shell.EventuallyAsync("the repair", () => Task.FromResult(Describe(world.Far)), now => now == right);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await watching;
        }
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    public async Task A_published_port_answers_with_every_reverse_path_filter(int all, int link)
    {
        await using var world = await TunnelWorld.CreateAsync($"cd /proc/sys/net/ipv4/conf; echo {all} >all/rp_filter");
        foreach (var host in (NetworkWorld[])[world.Near, world.Far]) // as udev does, and before any repair
            Sh(host, $"for filter in /proc/sys/net/ipv4/conf/or*/rp_filter; do echo {link} >$filter; done");
        await world.AssertConnectedAsync();
    }

    [Fact]
    public async Task Routing_rules_have_the_protocol_that_networkd_spares_and_another_instance_leaves_them_alone()
    {
        await using var world = await TunnelWorld.CreateAsync();
        await using var other = await world.Far.NeighbourAsync();
        await other.Networks.RecoverAsync(new HashSet<string>(), TestContext.Current.CancellationToken);
        var rules = Sh(world.Far, "ip -d rule | grep ^47").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(3, rules.Length);
        Assert.All(rules, rule => Assert.Contains("proto kernel", rule, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_address_that_is_away_is_a_condition_until_it_is_back()
    {
        await using var world = await TunnelWorld.CreateAsync();
        Sh(world.Near, "ip address delete 198.51.100.1/24 dev up0");
        await world.Near.Networks.FollowHostAsync();
        var condition = Assert.Single(world.Near.Conditions.Current);
        Assert.Equal(ConditionTypes.TunnelDown, condition.Type);
        Assert.Contains("no link of this host has the tunnel address 198.51.100.1", condition.Message, StringComparison.Ordinal);

        Sh(world.Near, "ip address add 198.51.100.1/24 dev up0");
        await world.Near.Networks.FollowHostAsync();
        Assert.Empty(world.Near.Conditions.Current);
        await world.AssertConnectedAsync();
    }

    [Fact]
    public async Task Containers_follow_the_MTU_of_the_link_between_the_hosts_also_below_that_of_IPv6()
    {
        await using var world = await TunnelWorld.CreateAsync("ip link set up0 mtu 1280");
        AssertMtu(1230);
        foreach (var mtu in (int[])[1420, 1100])
        {
            foreach (var host in (NetworkWorld[])[world.Near, world.Far])
            {
                Sh(host, $"ip link set up0 mtu {mtu}");
                await host.Networks.FollowHostAsync();
            }

            AssertMtu(mtu - 50);
        }

        void AssertMtu(int mtu)
        {
            var inside = world.NearContainer.NetnsPath;
            Assert.Contains($" mtu {mtu} ", NetworkWorld.In(inside, "ip", "link", "show", "eth0"), StringComparison.Ordinal);
            NetworkWorld.In(inside, "busybox", "ping", "-c1", "-s", $"{mtu - 28}", $"{TunnelWorld.FarAddress}");
        }
    }

    [Fact]
    public async Task A_path_that_drops_the_tunnels_packets_is_a_condition_until_it_passes_them()
    {
        await using var world = await TunnelWorld.CreateAsync("echo 2 >/proc/sys/net/ipv4/conf/all/arp_ignore");
        await ProbeAsync(TunnelProbe.MaxMisses + 1);
        Assert.Empty(world.Near.Conditions.Current);

        Sh(world.Far, "nft 'table ip path { chain in { type filter hook prerouting priority -400; udp dport 4789 drop; }; }'");
        await ProbeAsync(TunnelProbe.MaxMisses + 1);
        var condition = Assert.Single(world.Near.Conditions.Current);
        Assert.Equal((ConditionTypes.TunnelDown, "198.51.100.2"), (condition.Type, condition.Subject));

        Sh(world.Far, "nft delete table ip path");
        await Shell.EventuallyAsync("a reply", () => ProbeAsync(1), count => count == 0);

        async Task<int> ProbeAsync(int times)
        {
            for (var i = 0; i < times; i++)
                await world.Near.Networks.ProbeTunnelsAsync();
            return world.Near.Conditions.Current.Length;
        }
    }

    [Fact]
    public async Task A_bridge_of_another_program_is_not_made_again_and_gets_its_containers_back()
    {
        const string create = "ip link add virbr7 type bridge; ip address add 10.78.0.1/24 dev virbr7; ip link set virbr7 up";
        await using var host = await NetworkWorld.CreateAsync();
        Sh(host, create);
        await host.Networks.EnsureNetworkAsync(
            new() { Id = "vms", Name = "vms", Bridge = new() { Name = "virbr7" } }, TestContext.Current.CancellationToken);
        var container = await host.ContainerAsync("a", "vms");
        await host.Networks.FollowHostAsync();

        Sh(host, "ip link delete virbr7");
        await host.Networks.FollowHostAsync();
        Assert.Equal(ConditionTypes.NetworkBroken, Assert.Single(host.Conditions.Current).Type);

        Sh(host, create);
        await host.Networks.FollowHostAsync();
        Assert.Empty(host.Conditions.Current);
        NetworkWorld.In(container.NetnsPath, "busybox", "ping", "-c1", "10.78.0.1");
    }

    private static string Describe(NetworkWorld host) => NetworkWorld.In(host.HostNs, "sh", "-c", KernelFaults.Describe);

    private static string Sh(NetworkWorld host, string script) => NetworkWorld.In(host.HostNs, "sh", "-ec", script);
}
