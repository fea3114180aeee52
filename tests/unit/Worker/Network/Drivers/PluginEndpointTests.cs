using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Unit.Runtime.Plugins;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Drivers;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Tests.Unit.Worker.Network.Drivers;

/// <summary>The endpoints that plugins hold for containers, with a plugin that is a program of its own.</summary>
public sealed class PluginEndpointTests : IAsyncLifetime
{
    private static readonly PluginHold Lan = new()
    {
        Id = "lan", NetworkId = "lan", Network = "lan", Driver = "pets", AddressDriver = "pets",
        Pools = [new("pool", IPNetwork.Parse("10.5.0.0/24"))],
    };

    private readonly string root = Directory.CreateTempSubdirectory("orch-pe-").FullName;
    private FakeNetworkPlugin plugin = null!;

    private string Socket => Path.Combine(root, "pets.sock");

    public async ValueTask InitializeAsync() => plugin = await FakeNetworkPlugin.StartAsync(Socket);

    public async ValueTask DisposeAsync()
    {
        await plugin.DisposeAsync();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task An_endpoint_is_addressed_joined_and_given_up_again()
    {
        var (endpoints, _, holds) = Start();
        var container = await endpoints.OpenAsync(Container("web", "10.5.0.9"));
        var wanted = Assert.Single(container.Endpoints);
        var joined = Assert.Single(await endpoints.JoinAsync(container, [Chosen(wanted)], "/run/ns"));
        Assert.Equal(("10.5.0.9", "pet0", "p10_5_0_9"), ($"{joined.Address}", joined.InterfaceName, joined.HostLink));
        Assert.Contains("\"SandboxKey\":\"/run/ns\"", plugin.Requests["Join"], StringComparison.Ordinal);
        Assert.Contains("\"com.docker.network.endpoint.name\":\"web\"", plugin.Requests["RequestAddress"], StringComparison.Ordinal);

        await endpoints.ReleaseAsync(container.Endpoints);
        Assert.Equal(
            ["RequestAddress", "CreateEndpoint 10.5.0.9", "Join 10.5.0.9", "Leave 10.5.0.9", "DeleteEndpoint 10.5.0.9",
                "ReleaseAddress 10.5.0.9"], plugin.Done);
        Assert.Null(holds.Find(wanted.HoldId));
    }

    [Fact]
    public async Task A_plugin_that_was_away_gives_up_later_also_after_a_crash()
    {
        var (endpoints, _, _) = Start();
        var kept = await endpoints.OpenAsync(Container("runs", "10.5.0.8"));
        var ended = await endpoints.OpenAsync(Container("ended", "10.5.0.9"));
        await endpoints.JoinAsync(ended, [Chosen(ended.Endpoints[0])], "/run/ns");
        await plugin.DisposeAsync();
        await endpoints.ReleaseAsync(ended.Endpoints);

        var (_, returns, holds) = Start(hold => hold.IsNetwork || hold.Id == kept.Endpoints[0].HoldId);
        await returns.ReleaseUnusedAsync();
        Assert.Single(holds.Unused);
        plugin.Done.Clear();
        await plugin.ListenAsync(Socket);
        await returns.ReleaseUnusedAsync();
        Assert.Equal(["Leave 10.5.0.9", "DeleteEndpoint 10.5.0.9", "ReleaseAddress 10.5.0.9"], plugin.Done);
        Assert.Empty(holds.Unused);
        Assert.NotNull(holds.Find(kept.Endpoints[0].HoldId));
    }

    [Fact]
    public async Task An_address_driver_without_a_memory_is_asked_again_before_anything_else()
    {
        var (endpoints, _, _) = Start();
        await endpoints.OpenAsync(Container("runs", "10.5.0.8"));
        await plugin.DisposeAsync();
        plugin = await FakeNetworkPlugin.StartAsync(Socket);
        plugin.Replays = true;

        (endpoints, _, _) = Start(_ => true);
        var next = await endpoints.OpenAsync(Container("next", null));
        Assert.Equal("10.5.0.1", $"{next.Endpoints[0].Address}");
        await endpoints.OpenAsync(Container("other", null));
        Assert.Equal(["RequestPool", "RequestAddress", "RequestAddress", "RequestAddress"], plugin.Done);
        await Assert.ThrowsAsync<NetworkException>(() => endpoints.OpenAsync(Container("thief", "10.5.0.8")));
    }

    [Fact]
    public async Task Drivers_that_span_hosts_learn_the_cluster_s_nodes_and_others_do_not()
    {
        var (_, _, holds) = Start();
        using var plugins = new PluginHost(new PluginDiscovery(root, []), TimeProvider.System, NullLogger.Instance);
        var (self, peer) = (IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2"));
        await new NodeDiscovery(plugins, holds).FollowAsync(new() { Local = self, Peers = [peer] });
        Assert.Empty(plugin.Done);

        plugin.Connectivity = "global";
        var discovery = new NodeDiscovery(plugins, holds);
        await discovery.FollowAsync(new() { Local = self });
        Assert.Equal("""{"DiscoveryType":1,"DiscoveryData":{"Address":"192.0.2.1","self":true}}""", plugin.Requests["DiscoverNew"]);
        await discovery.FollowAsync(new() { Local = self, Peers = [peer] });
        await discovery.FollowAsync(new() { Local = self, Peers = [peer] });
        await discovery.FollowAsync(new() { Local = self });
        Assert.Equal(["DiscoverNew", "DiscoverNew", "DiscoverDelete"], plugin.Done);
    }

    [Fact]
    public async Task A_refusal_names_the_container_the_network_and_the_driver()
    {
        var (endpoints, _, _) = Start();
        plugin.Errors["RequestAddress"] = "no address left";
        var refused = await Assert.ThrowsAsync<NetworkException>(() => endpoints.OpenAsync(Container("web", null)));
        Assert.Equal("container web: network lan: driver pets: IpamDriver.RequestAddress: no address left", refused.Message);

        plugin.Errors.Clear();
        plugin.Given = "10.7.0.1";
        refused = await Assert.ThrowsAsync<NetworkException>(() => endpoints.OpenAsync(Container("web", null)));
        Assert.Equal("container web: network lan: driver pets: IpamDriver.RequestAddress: the driver answered 10.7.0.1, which is not in 10.5.0.0/24", refused.Message);
        Assert.Equal("ReleaseAddress 10.7.0.1", plugin.Done[^1]);

        plugin.Given = null;
        plugin.Done.Clear();
        plugin.Errors["CreateEndpoint"] = "the switch is off";
        var container = await endpoints.OpenAsync(Container("web", null));
        refused = await Assert.ThrowsAsync<NetworkException>(
            () => endpoints.JoinAsync(container, [Chosen(container.Endpoints[0])], "/run/ns"));
        Assert.Equal("container web: network lan: driver pets: NetworkDriver.CreateEndpoint: the switch is off", refused.Message);
        await endpoints.ReleaseAsync(container.Endpoints);
        Assert.Equal(["RequestAddress", "ReleaseAddress 10.5.0.1"], plugin.Done); // there is no endpoint to delete
    }

    [Fact]
    public async Task Ports_that_the_driver_has_published_are_shown()
    {
        var (endpoints, _, _) = Start();
        var container = await endpoints.OpenAsync(Container("web", null) with { HostPorts = [new(default, null, 0, 80)] });
        await endpoints.JoinAsync(container, [Chosen(container.Endpoints[0])], "/run/ns");
        plugin.Published =
            """[{"Proto":6,"IP":"10.5.0.1","Port":80,"HostIP":"0.0.0.0","HostPort":8080,"HostPortEnd":8080},{"Port":"odd"}]""";
        var port = Assert.Single(await endpoints.PublishAsync(container, Chosen(container.Endpoints[0])));
        Assert.Equal((80, 8080), (port.ContainerPort, port.HostPort));
        await endpoints.ReleaseAsync(container.Endpoints);
        Assert.Contains("RevokeExternalConnectivity 10.5.0.1", plugin.Done);
    }

    [Fact]
    public async Task Ports_are_refused_if_the_driver_of_the_default_route_cannot_publish_them()
    {
        var (endpoints, _, _) = Start();
        var container = await endpoints.OpenAsync(Container("web", null));
        var wayOut = Assert.Single(await endpoints.JoinAsync(container, [Chosen(container.Endpoints[0])], "/run/ns"));
        await endpoints.PublishAsync(container, wayOut);
        var refused = await Assert.ThrowsAsync<NetworkException>(
            () => endpoints.PublishAsync(container with { HostPorts = [new(default, null, 80, 80)] }, wayOut));
        Assert.StartsWith(
            "container web: the driver pets of network lan does not publish ports: ", refused.Message, StringComparison.Ordinal);
    }

    private static SandboxRequest Container(string name, string? address) => new()
    {
        Id = name, Hostname = name, Endpoints = [new() { NetworkId = "lan", Address = address is null ? null : IPAddress.Parse(address) }],
    };

    private static EndpointInfo Chosen(EndpointRequest wanted) => new()
    {
        NetworkId = wanted.NetworkId, InterfaceName = "eth0", Address = wanted.Address!, PrefixLength = 24,
        Mac = new([2, 0, 0, 0, 0, 1]), HoldId = wanted.HoldId,
    };

    /// <param name="isUsed">Null: the network is new.</param>
    private (PluginEndpoints Endpoints, PluginHoldReleaser Returns, PluginHoldStore Holds) Start(Func<PluginHold, bool>? isUsed = null)
    {
        var plugins = new PluginHost(new PluginDiscovery(root, []), TimeProvider.System, NullLogger.Instance);
        var holds =
            new PluginHoldStore(Path.Combine(root, "holds"), new CorruptRecordStore(Path.Combine(root, "unreadable"), NullLogger.Instance));
        if (isUsed is null)
            holds.Keep(Lan);
        else
            holds.Recover(isUsed);
        var returns = new PluginHoldReleaser(holds, plugins, NullLogger.Instance);
        var replay = new AddressReplay(plugins, NullLogger.Instance);
        if (isUsed is not null)
            replay.Recover(holds.InUse);
        return (new PluginEndpoints(plugins, holds, returns, replay), returns, holds);
    }
}
