using System.Net;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

public sealed class MacvlanTests
{
    private static readonly HostNetwork Lan = new()
    {
        Id = "lan", Name = "lan", Driver = "macvlan", Macvlan = new("up0", "bridge"),
        Subnets = [new(IPNetwork.Parse("198.51.100.0/24"), NetworkWorld.OutsideAddress) { Range = IPNetwork.Parse("198.51.100.64/28") }],
    };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Other_machines_reach_a_container_and_its_address_is_free_at_once_when_it_ends()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.Networks.EnsureNetworkAsync(Lan, Stop);
        var request = new SandboxRequest
        {
            Id = "a", Hostname = "a", Endpoints = [new() { NetworkId = "lan", Address = IPAddress.Parse("198.51.100.70") }],
        };
        var first = await world.Networks.AttachAsync(request, Stop);
        await using var old = await NamespaceServer.StartAsync(first.NetnsPath, 80, "a"); // keeps the namespace
        Assert.Contains("via 198.51.100.2 dev eth0", NetworkWorld.In(first.NetnsPath, "ip", "route"), StringComparison.Ordinal);
        NetworkWorld.In(world.OutsideNs, "busybox", "ping", "-c1", "-W5", "198.51.100.70");

        await world.CrashAsync();
        await world.Networks.RecoverAsync(new HashSet<string>(StringComparer.Ordinal) { "a" }, Stop);
        await world.Networks.DetachAsync("a", Stop);
        await world.Networks.AttachAsync(request with { Id = "b" }, Stop);

        NetworkWorld.In(world.OutsideNs, "busybox", "ping", "-c1", "-W5", "198.51.100.70");
    }

    [Fact]
    public async Task Without_a_parent_containers_reach_only_each_other_and_the_network_leaves_no_link()
    {
        await using var world = await NetworkWorld.CreateAsync();
        var links = NetworkWorld.In(world.HostNs, "ip", "-br", "link").Split('\n').Length;
        await world.Networks.EnsureNetworkAsync(Lan with { Macvlan = new(Parent: null, "bridge"), Subnets = [], Internal = true }, Stop);
        var (a, b) = (await world.ContainerAsync("a", "lan"), await world.ContainerAsync("b", "lan"));

        NetworkWorld.In(a.NetnsPath, "busybox", "ping", "-c1", "-W5", $"{b.Endpoints[0].Address}");
        Assert.DoesNotContain("default", NetworkWorld.In(a.NetnsPath, "ip", "route"), StringComparison.Ordinal);

        await world.Networks.DetachAsync("a", Stop);
        await world.Networks.DisconnectAsync("b", "lan", Stop);
        await world.Networks.RemoveNetworkAsync("lan", Stop);
        Assert.Equal(links, NetworkWorld.In(world.HostNs, "ip", "-br", "link").Split('\n').Length);
    }

    [Theory]
    [InlineData("nowhere0", "bridge", "no interface nowhere0")]
    [InlineData("up0.5000", "bridge", "VLAN id from 1 to 4094")]
    [InlineData("up0", "passthru", "network lan has the parent up0 too")]
    public async Task An_unusable_parent_is_refused_with_the_reason(string parent, string mode, string reason)
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.Networks.EnsureNetworkAsync(Lan, Stop);

        var refused = await Assert.ThrowsAsync<NetworkException>(() =>
            world.Networks.EnsureNetworkAsync(Lan with { Id = "b", Name = "b", Subnets = [], Macvlan = new(parent, mode) }, Stop));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.Single(await world.Networks.ListNetworksAsync(Stop));
    }
}
