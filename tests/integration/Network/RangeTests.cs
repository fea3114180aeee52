using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>A cluster's network that ran full has further ranges on the same link.</summary>
public sealed class RangeTests
{
    /// <summary>As long as the ids of the cluster's networks are.</summary>
    private const string Shop = "aaaaaaaaaaaaaaaaaaaaaaaaa";

    [Fact]
    public async Task Containers_that_live_reach_those_of_a_new_range_and_the_outside_reaches_both()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await WidenAsync(world, "10.77.0.0/29");
        await world.NetworkAsync("other", "10.79.0.0/24", "10.79.0.1");
        var old = await AttachAsync(world, "old", "10.77.0.2");
        // Its default route is elsewhere.
        await world.Networks.ConnectAsync("old", new EndpointRequest { NetworkId = "other", GatewayPriority = 1 }, default);
        await using var first = await NamespaceServer.StartAsync(old.NetnsPath, 80, "old");

        await WidenAsync(world, "10.77.0.0/29", "10.78.0.0/24");
        var late = await AttachAsync(world, "late", "10.78.0.2", new PortRequest(PortProtocol.Tcp, null, 8080, 80));
        Assert.Equal(("10.78.0.1", 24), ($"{late.Endpoints[0].Gateway}", late.Endpoints[0].PrefixLength));
        await using var second = await NamespaceServer.StartAsync(late.NetnsPath, 80, "late");
        await using var outside = await NamespaceServer.StartAsync(world.OutsideNs, 80, "outside");

        Assert.Equal("late 10.77.0.2", await NamespaceClient.FetchAsync(old.NetnsPath, "10.78.0.2", 80)); // by the link, not by the host
        Assert.Equal("old 10.78.0.2", await NamespaceClient.FetchAsync(late.NetnsPath, "10.77.0.2", 80));
        Assert.Equal("outside 198.51.100.1", await NamespaceClient.FetchAsync(late.NetnsPath, "198.51.100.2", 80));
        Assert.StartsWith("late ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8080));

        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string> { "old", "late" }, default)).Failed);
        await WidenAsync(world, "10.77.0.0/29", "10.78.0.0/24", "10.80.0.0/23");
        var last = await AttachAsync(world, "last", "10.80.1.9");
        await using var third = await NamespaceServer.StartAsync(last.NetnsPath, 80, "last");
        foreach (var (from, address) in new[] { (old, "10.77.0.2"), (late, "10.78.0.2") })
            Assert.Equal($"last {address}", await NamespaceClient.FetchAsync(from.NetnsPath, "10.80.1.9", 80));
        Assert.StartsWith("late ", await NamespaceClient.FetchAsync(last.NetnsPath, "198.51.100.1", 8080));
    }

    [Fact]
    public async Task A_range_that_the_host_uses_is_refused_and_the_network_goes_on_with_those_it_has()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await WidenAsync(world, "10.77.0.0/29");
        await AttachAsync(world, "old", "10.77.0.2");
        var refused = await Assert.ThrowsAsync<NetworkException>(() => WidenAsync(world, "10.77.0.0/29", "198.51.100.0/25"));
        Assert.Equal("network shop: subnet 198.51.100.0/25 overlaps the host's route 198.51.100.0/24 on up0", refused.Message);
        await AttachAsync(world, "next", "10.77.0.3");
        Assert.Equal("10.77.0.0/29", Assert.Single((await world.Networks.ListNetworksAsync(default))[0].Subnets).Prefix.ToString());
    }

    [Fact]
    public async Task Routes_and_the_host_s_own_networks_are_reported_to_managers_and_the_cluster_s_are_not()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await WidenAsync(world, "10.77.0.0/29", "10.78.0.0/24");
        await world.NetworkAsync("own", "172.30.0.0/16", "172.30.0.1");
        Assert.Equal(
            [("172.30.0.0/16", "network own (172.30.0.0/16)"), ("198.51.100.0/24", "the host's route 198.51.100.0/24 on up0")],
            (await world.Networks.ListUsedRangesAsync()).Select(r => (r.Prefix.ToString(), r.Owner)));
    }

    private static Task<HostNetwork> WidenAsync(NetworkWorld world, params string[] ranges) => world.Networks.EnsureNetworkAsync(
        new HostNetwork
        {
            Id = Shop, Name = "shop", Driver = "overlay", Subnets = [.. ranges.Select(IPNetwork.Parse)
                .Select(prefix => new Subnet(prefix, FirstOf(prefix)))],
        },
        default);

    private static Task<Sandbox> AttachAsync(NetworkWorld world, string id, string address, params ImmutableArray<PortRequest> ports) =>
        world.Networks.AttachAsync(
        new SandboxRequest
        {
            Id = id, Hostname = id, Endpoints = [new EndpointRequest { NetworkId = Shop, Address = IPAddress.Parse(address) }],
            HostPorts = ports,
        },
        default);

    private static IPAddress FirstOf(IPNetwork prefix)
    {
        var bytes = prefix.BaseAddress.GetAddressBytes();
        bytes[^1]++;
        return new IPAddress(bytes);
    }
}
