using Orchestrator.Runtime.Network;
using Orchestrator.Tests.Unit.Runtime.Plugins;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Networks whose containers a plugin connects, or whose addresses a plugin gives.</summary>
public sealed class PluginNetworkTests
{
    private static readonly NetworkPlugins Both = new()
    {
        Options = new Dictionary<string, string> { ["color"] = "red" },
        Ipam = new() { Driver = "pets", Config = [new() { Subnet = "10.5.0.0/24" }] },
    };

    [Fact]
    public async Task Containers_reach_each_other_by_the_plugin_s_links_which_it_gets_back_also_after_a_crash()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await using var plugin = await StartAsync(world);
        plugin.Joined["Gateway"] = "\"10.5.0.1\"";
        await world.Networks.EnsureNetworkAsync(new() { Id = "lan", Name = "lan", Driver = "pets", Plugins = Both }, default);
        var a = await world.ContainerAsync("a", "lan");
        var b = await world.ContainerAsync("b", "lan");
        Assert.Equal(["10.5.0.3"], await NamesTests.AskAsync(a.NetnsPath, "b"));
        Assert.Contains("via 10.5.0.1 dev pet0", NetworkWorld.In(a.NetnsPath, "ip", "route", "show", "default"), StringComparison.Ordinal);
        await using (await NamespaceServer.StartAsync(b.NetnsPath, 80, "b"))
            Assert.StartsWith("b ", await NamespaceClient.FetchAsync(a.NetnsPath, "10.5.0.3", 80));

        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string> { "a" }, default)).Failed);
        // Before it, the plugin gave up what the crash had left.
        Assert.Equal("10.5.0.3", $"{(await world.ContainerAsync("c", "lan")).Endpoints[0].Address}");
        await world.Networks.DetachAsync("a", default);
        await world.Networks.DetachAsync("c", default);
        await world.Networks.RemoveNetworkAsync("lan", default);
        Assert.Equal(
            [
                "RequestPool", "RequestAddress", "CreateNetwork red",
                "RequestAddress", "CreateEndpoint 10.5.0.2", "Join 10.5.0.2", "RequestAddress", "CreateEndpoint 10.5.0.3", "Join 10.5.0.3",
                "Leave 10.5.0.3", "DeleteEndpoint 10.5.0.3", "ReleaseAddress 10.5.0.3", "RequestAddress",
                "CreateEndpoint 10.5.0.3", "Join 10.5.0.3",
                "Leave 10.5.0.2", "DeleteEndpoint 10.5.0.2", "ReleaseAddress 10.5.0.2", "Leave 10.5.0.3", "DeleteEndpoint 10.5.0.3",
                "ReleaseAddress 10.5.0.3",
                "DeleteNetwork red", "ReleaseAddress 10.5.0.1", "ReleasePool",
            ],
            plugin.Done);
        Assert.DoesNotContain("p10_", NetworkWorld.In(world.HostNs, "ip", "-o", "link"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_whose_plugin_names_no_gateway_gets_a_default_route_until_another_network_has_one()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await using var plugin = await StartAsync(world);
        await world.Networks.EnsureNetworkAsync(
            new() { Id = "lan", Name = "lan", Driver = "pets", Plugins = Both with { Ipam = new() } }, default);
        plugin.Range = "10.6.0.0/24";
        // orch's bridge, the plugin's addresses.
        await world.Networks.EnsureNetworkAsync(
            new() { Id = "web", Name = "web", Plugins = new() { Ipam = new() { Driver = "pets" } } }, default);
        var a = await world.ContainerAsync("a", "lan", new PortRequest(PortProtocol.Tcp, null, 8081, 80));
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));
        Assert.Equal("eth1 pet0", Links(a));

        var both = await world.Networks.ConnectAsync("a", new() { NetworkId = "web" }, default);
        Assert.Equal(("eth2 pet0", "10.6.0.2"), (Links(both), $"{both.Endpoints[^1].Address}"));
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));
        await world.Networks.DisconnectAsync("a", "lan", default);
        Assert.Equal("DeleteEndpoint", plugin.Done[^1].Split(' ')[0]);
        Assert.Equal("eth2", Links((await world.Networks.ListSandboxesAsync(default))["a"]));
        await world.Networks.DetachAsync("a", default);
        Assert.Equal("ReleaseAddress 10.6.0.2", plugin.Done[^1]);
    }

    [Fact]
    public async Task With_the_address_driver_null_a_container_has_the_plugin_s_address_or_none()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await using var plugin = await StartAsync(world);
        var lan = new HostNetwork { Id = "lan", Name = "lan", Driver = "pets", Plugins = Both with { Ipam = new() { Driver = "null" } } };
        Assert.Empty((await world.Networks.EnsureNetworkAsync(lan, default)).Subnets);
        Assert.Contains("\"Pool\":\"0.0.0.0/0\"", plugin.Requests["CreateNetwork"], StringComparison.Ordinal);
        Assert.DoesNotContain("Gateway", plugin.Requests["CreateNetwork"], StringComparison.Ordinal);
        var bare = await world.ContainerAsync("bare", "lan");
        plugin.Chosen = "10.5.0.7/24";
        var given = await world.ContainerAsync("given", "lan");
        Assert.Null(bare.Endpoints[0].Address);

        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string> { "bare", "given" }, default)).Failed);
        NetworkWorld.In(bare.NetnsPath, "ip", "addr", "add", "10.5.0.8/24", "dev", "pet0");
        Assert.Equal(["10.5.0.7"], await NamesTests.AskAsync(bare.NetnsPath, "given"));
        await using (await NamespaceServer.StartAsync(given.NetnsPath, 80, "given"))
            Assert.Equal("given 10.5.0.8", await NamespaceClient.FetchAsync(bare.NetnsPath, "10.5.0.7", 80));

        plugin.Chosen = "10.5.0.9";
        var refused = await Assert.ThrowsAsync<NetworkException>(() => world.ContainerAsync("wrong", "lan"));
        Assert.Contains("'10.5.0.9', which is not an IPv4 address such as", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(plugin.Done, call => call.StartsWith("Request", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Nothing_is_left_of_a_network_or_a_container_that_the_plugin_refuses()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await using var plugin = await StartAsync(world);
        plugin.Errors["CreateNetwork"] = "no color left";
        var lan = new HostNetwork { Id = "lan", Name = "lan", Driver = "pets", Plugins = Both };
        var refused = await Assert.ThrowsAsync<NetworkException>(() => world.Networks.EnsureNetworkAsync(lan, default));
        Assert.Equal("network lan: driver pets: NetworkDriver.CreateNetwork: no color left", refused.Message);
        Assert.Equal(["RequestPool", "RequestAddress", "ReleaseAddress 10.5.0.1", "ReleasePool"], plugin.Done);
        Assert.Empty(await world.Networks.ListNetworksAsync(default));

        plugin.Errors.Clear();
        await world.Networks.EnsureNetworkAsync(lan, default);
        plugin.Plug = _ => "nowhere";
        refused = await Assert.ThrowsAsync<NetworkException>(() => world.ContainerAsync("a", "lan"));
        Assert.Equal("the network's driver named the interface nowhere, which does not exist on this host", refused.Message);
        Assert.Equal("ReleaseAddress 10.5.0.2", plugin.Done[^1]);
        Assert.Empty(await world.Networks.ListSandboxesAsync(default));
    }

    /// <summary>The container's interfaces besides loopback.</summary>
    private static string Links(Sandbox container) =>
        string.Join(' ', NetworkWorld.In(container.NetnsPath, "ip", "-o", "link").Split('\n', StringSplitOptions.RemoveEmptyEntries)
        .Select(line => line.Split(':')[1].Trim().Split('@')[0]).Where(name => name != "lo").Order(StringComparer.Ordinal));

    /// <summary>A plugin with a bridge on the host, and a pair of links for each container.</summary>
    private static async Task<FakeNetworkPlugin> StartAsync(NetworkWorld world)
    {
        void Ip(params string[] arguments) => NetworkWorld.In(world.HostNs, ["ip", .. arguments]);

        Ip("link", "add", "pets", "type", "bridge");
        Ip("addr", "add", "10.5.0.1/24", "dev", "pets");
        Ip("link", "set", "pets", "up");
        var plugin = await FakeNetworkPlugin.StartAsync(Path.Combine(world.PluginFolder, "pets.sock"));
        plugin.Plug = address =>
        {
            var link = $"p{address.Replace('.', '_')}";
            Ip("link", "add", link, "type", "veth", "peer", "name", $"h{link}");
            Ip("link", "set", $"h{link}", "master", "pets", "up");
            return link;
        };
        plugin.Unplug = address => Ip("link", "del", $"p{address.Replace('.', '_')}");
        return plugin;
    }
}
