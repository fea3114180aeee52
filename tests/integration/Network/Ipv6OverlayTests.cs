using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>IPv6 between the containers of two hosts, and through a published port of the host without the task.</summary>
public sealed class Ipv6OverlayTests
{
    private const string NetworkId = "six";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_task_elsewhere_sees_its_IPv6_clients_also_after_a_repair_and_leaves_nothing(bool hasIpv4)
    {
        await using var world = await TunnelWorld.CreateAsync();
        var (near, far) = (Endpoint(2, hasIpv4), Endpoint(3, hasIpv4));
        NetworkWorld.In(world.Near.HostNs, "sh", "-ec",
            "ip address add 2001:db8:1::1/64 dev up1 nodad; ip address add 2001:db8::1/64 dev up0 nodad");
        NetworkWorld.In(world.Far.HostNs, "sh", "-ec",
            "ip address add 2001:db8::2/64 dev up0 nodad; ip route add 2001:db8:1::1/128 via 2001:db8::1");
        NetworkWorld.In(world.ClientNs, "ip", "address", "add", "2001:db8:1::2/64", "dev", "up1", "nodad");
        var neighbour = await JoinAsync(world, world.Near, near, far);
        var task = await JoinAsync(world, world.Far, far, near);
        await using var server = await NamespaceServer.StartAsync(task.NetnsPath, 81, "web", address: "fd00:6::3");
        await AssertConnectedAsync();
        Assert.Equal("web 2001:db8::2", await NamespaceClient.FetchAsync(world.Far.HostNs, "2001:db8:1::1", 8081));

        foreach (var host in new[] { world.Near, world.Far })
        {
            NetworkWorld.In(host.HostNs, "sh", "-ec", $"""
                ip link set or{host.Id}x001000 down; ip -6 rule del priority 4789; nft delete table ip6 orch-{host.Id}-mesh
                ip -6 neighbour flush to fd00:6::/64 nud permanent
                """);
            await host.Networks.FollowHostAsync();
        }

        await AssertConnectedAsync();
        await world.MeetAsync(isEncrypted: false);
        var left = NetworkWorld.In(world.Near.HostNs, "sh", "-ec",
            "ip -6 rule; ip -6 route show table all; ip -6 neighbour show nud permanent; nft list tables");
        Assert.DoesNotMatch("4789:|fd6f:|fd00:6::3|-mesh", left);
        await world.AssertConnectedAsync();

        async Task AssertConnectedAsync()
        {
            Assert.Equal("web fd00:6::2", await NamespaceClient.FetchAsync(neighbour.NetnsPath, "fd00:6::3", 81));
            Assert.Equal("web 2001:db8:1::2", await NamespaceClient.FetchAsync(world.ClientNs, "2001:db8:1::1", 8081));
        }
    }

    private static EndpointRequest Endpoint(int number, bool hasIpv4) => new()
    {
        NetworkId = NetworkId,
        Address = hasIpv4 ? IPAddress.Parse($"10.6.0.{number}") : null,
        Address6 = IPAddress.Parse($"fd00:6::{number}"),
    };

    private static async Task<Sandbox> JoinAsync(TunnelWorld world, NetworkWorld host, EndpointRequest own, EndpointRequest other)
    {
        var table = await world.TableAsync(host, isEncrypted: false);
        TunnelEndpoint[] ipv4 = other.Address is null ? [] : [new(NetworkId, other.Address, table.Peers[0])];
        await host.Networks.ApplyTunnelsAsync(
            table with
            {
                Networks = [.. table.Networks, new(NetworkId, TunnelWorld.Vxlan + 1) { HasIpv6 = true }],
                Endpoints = [.. table.Endpoints, .. ipv4, new(NetworkId, other.Address6!, table.Peers[0]) { Ipv4 = other.Address }],
            }, default);
        var subnet4 = new Subnet(IPNetwork.Parse("10.6.0.0/24"), IPAddress.Parse("10.6.0.1"));
        var subnet6 = new Subnet(IPNetwork.Parse("fd00:6::/64"), IPAddress.Parse("fd00:6::1"));
        await host.Networks.EnsureNetworkAsync(
            new() { Id = NetworkId, Name = NetworkId, Subnets = own.Address is null ? [subnet6] : [subnet4, subnet6] }, default);
        await host.Networks.ApplyServicesAsync(
            new() { Version = 2, Ports = [Port(8080, 80, TunnelWorld.FarAddress), Port(8081, 81, IPAddress.Parse("fd00:6::3"))] }, default);
        return await host.Networks.AttachAsync(new() { Id = "six", Hostname = "six", Endpoints = [own] }, default);
    }

    private static PublishedPort Port(int port, int target, IPAddress backend) => new()
    {
        ServiceId = $"web{port}", ServiceName = $"web{port}", Protocol = PortProtocol.Tcp, Port = port, TargetPort = target,
        Backends = [new(backend)],
    };
}
