using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;
using static Orchestrator.Tests.Integration.Network.TunnelWorld;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>The way of frames between containers on two hosts. A rule that drops them shows where they do not pass.</summary>
public sealed class FastPathTests
{
    private const string DropDataOnBridges = """
        nft 'add table bridge test; add chain bridge test data { type filter hook forward priority -10; }
            add rule bridge test data tcp flags & syn == 0 drop'
        """;

    /// <summary>The offset is that of the inner packet's TCP flags, in bits from the outer UDP header.</summary>
    private const string DropDataInTunnels = """
        nft 'add table ip test; add chain ip test data { type filter hook input priority -10; }
            add rule ip test data udp dport 4789 @th,504,8 & 2 == 0 drop'
        """;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_open_connection_bypasses_the_bridges_also_after_a_repair_and_a_restart()
    {
        await using var world = await CreateAsync(DropDataOnBridges);
        await world.AssertConnectedAsync();

        NetworkWorld.In(world.Far.HostNs, "sh", "-ec", "ip link delete $(ip -o link | grep -o 'or[0-9a-f]*x001004')");
        NetworkWorld.In(world.Near.HostNs, "sh", "-ec", "nft delete $(nft list tables | grep netdev)");
        await world.Far.Networks.FollowHostAsync();
        await world.Near.Networks.FollowHostAsync();
        await world.AssertConnectedAsync();

        await world.Far.CrashAsync();
        await world.Far.Networks.RecoverAsync(new HashSet<string>(StringComparer.Ordinal) { "task" }, Stop);
        await world.AssertConnectedAsync();
    }

    [Fact]
    public async Task An_address_that_moves_to_this_host_is_followed_and_no_table_stays_without_peers()
    {
        await using var world = await CreateAsync(DropDataOnBridges);
        var table = await world.TableAsync(world.Near, isEncrypted: false);
        await world.Near.Networks.ApplyTunnelsAsync(table with { Endpoints = [] }, Stop);
        var moved = await world.Near.Networks.AttachAsync(
            new() { Id = "moved", Hostname = "moved", Endpoints = [new() { NetworkId = NetworkId, Address = FarAddress }] }, Stop);
        await using (await NamespaceServer.StartAsync(moved.NetnsPath, 80, "moved"))
            Assert.Equal($"moved {NearAddress}", await NamespaceClient.FetchAsync(world.NearContainer.NetnsPath, $"{FarAddress}", 80));

        await world.Near.Networks.DetachAsync("moved", Stop);
        await world.Near.Networks.ApplyTunnelsAsync(table, Stop);
        await world.AssertConnectedAsync();

        await world.Near.Networks.ApplyTunnelsAsync(new(), Stop);
        Assert.DoesNotContain("netdev", NetworkWorld.In(world.Near.HostNs, "nft", "list", "tables"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_open_connection_of_a_routed_network_bypasses_the_tunnel()
    {
        await using var world = await CreateAsync(DropDataInTunnels);
        await ChangeAsync(world, network => network with { IsRouted = true });
        Assert.Equal($"web {NearAddress}", await NamespaceClient.FetchAsync(world.NearContainer.NetnsPath, $"{FarAddress}", 80));
    }

    [Fact]
    public async Task A_clients_first_datagram_arrives_although_it_is_too_large_for_the_tunnel()
    {
        await using var world = await CreateAsync();
        PublishedPort port = new()
        {
            ServiceId = "dns", ServiceName = "dns", Protocol = PortProtocol.Udp, Port = 5353, TargetPort = 53, Backends = [new(FarAddress)],
        };
        await world.Near.Networks.ApplyServicesAsync(new() { Version = 2, Ports = [port] }, Stop);
        await using var server = await NamespaceServer.StartAsync(world.FarContainer.NetnsPath, 53, "far", PortProtocol.Udp);
        var reply = await NamespaceClient.AskAsync(world.ClientNs, "203.0.113.1", 5353, new byte[1472]);
        Assert.StartsWith("far", Encoding.UTF8.GetString(reply), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_multicast_a_broadcast_crosses_hosts_and_an_address_that_a_container_takes_is_followed()
    {
        await using var world = await CreateAsync();
        await ChangeAsync(world, network => network with { HasMulticast = true });
        var (near, far) = (world.NearContainer.NetnsPath, world.FarContainer.NetnsPath);
        NetworkWorld.In(far, "sh", "-ec", "echo 0 >/proc/sys/net/ipv4/icmp_echo_ignore_broadcasts; ip address add 10.9.0.200/24 dev eth0");
        foreach (var group in (string[])["10.9.0.255", "224.0.0.1"])
            Assert.Contains($"from {FarAddress}", NetworkWorld.In(near, "busybox", "ping", "-c1", "-W30", group), StringComparison.Ordinal);
        await using var server = await NamespaceServer.StartAsync(far, 53, "floating", PortProtocol.Udp, "10.9.0.200");
        Assert.StartsWith(
            "floating", Encoding.UTF8.GetString(await NamespaceClient.AskAsync(near, "10.9.0.200", 53, [1])), StringComparison.Ordinal);

        var repairs = (await world.Near.Networks.CountAsync()).Repairs;
        NetworkWorld.In(world.Near.HostNs, "ip", "link", "set", "up1", "txqueuelen", "999");
        await world.Near.Networks.FollowHostAsync();
        Assert.Equal(repairs, (await world.Near.Networks.CountAsync()).Repairs);
        await world.AssertConnectedAsync();
    }

    private static async Task ChangeAsync(TunnelWorld world, Func<TunnelNetwork, TunnelNetwork> change)
    {
        foreach (var host in (NetworkWorld[])[world.Near, world.Far])
        {
            var table = await world.TableAsync(host, isEncrypted: false);
            await host.Networks.ApplyTunnelsAsync(new(), Stop); // a network's options never change
            await host.Networks.ApplyTunnelsAsync(table with { Networks = [change(table.Networks[0])] }, Stop);
        }
    }
}
