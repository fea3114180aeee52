using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Interfaces that come to containers that live, and go.</summary>
public sealed class ConnectionTests
{
    [Fact]
    public async Task The_names_the_default_route_and_the_published_ports_follow_a_container_to_another_network_and_back()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        await world.NetworkAsync("back", "10.78.0.0/24", "10.78.0.1");
        var a = await world.ContainerAsync("a", "web", new PortRequest(PortProtocol.Tcp, null, 8081, 80));
        var db = await world.ContainerAsync("db", "back");
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");

        var both = await world.Networks.ConnectAsync("a", new EndpointRequest { NetworkId = "back", Aliases = ["api"] }, default);
        Assert.Equal(["eth0", "eth1"], both.Endpoints.Select(endpoint => endpoint.InterfaceName));
        Assert.Contains("via 10.78.0.1 dev eth1", DefaultRoute(a), StringComparison.Ordinal);
        Assert.Equal(["10.78.0.3"], await NamesTests.AskAsync(db.NetnsPath, "api"));
        Assert.Equal(["10.78.0.2"], await NamesTests.AskAsync(a.NetnsPath, "db"));
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));

        // The next daemon knows them as well, and the first interface may go as any other.
        await world.CrashAsync();
        Assert.Empty((await world.Networks.RecoverAsync(new HashSet<string> { "a", "db" }, default)).Failed);
        await world.Networks.DisconnectAsync("a", "web", default);
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));
        await world.Networks.RemoveNetworkAsync("web", default);

        await world.Networks.DisconnectAsync("a", "back", default);
        Assert.Equal("", DefaultRoute(a));
        Assert.Equal(
            0, (await world.Networks.ConnectAsync("a", new EndpointRequest { NetworkId = "back" }, default)).Endpoints.Single().Index);
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));
    }

    [Fact]
    public async Task The_greatest_priority_has_the_default_route_and_never_an_internal_network()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("a", "10.77.0.0/24", "10.77.0.1", isInternal: true);
        await world.NetworkAsync("b", "10.78.0.0/24", "10.78.0.1");
        await world.NetworkAsync("c", "10.79.0.0/24", "10.79.0.1");
        var box = await world.ContainerAsync("box", "a");
        await world.Networks.ConnectAsync("box", new EndpointRequest { NetworkId = "c", GatewayPriority = 1 }, default);
        await world.Networks.ConnectAsync("box", new EndpointRequest { NetworkId = "b" }, default);
        Assert.Contains("via 10.79.0.1", DefaultRoute(box), StringComparison.Ordinal);
        await world.Networks.DisconnectAsync("box", "c", default);
        Assert.Contains("via 10.78.0.1", DefaultRoute(box), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_starts_on_no_network_holds_its_ports_until_it_joins_one()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.Networks.AttachAsync(
            new SandboxRequest { Id = "a", Hostname = "a", HostPorts = [new PortRequest(PortProtocol.Tcp, null, 8081, 80)] }, default);
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await world.Networks.ConnectAsync("a", new EndpointRequest { NetworkId = "web" }, default);
        Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8081));
    }

    [Fact]
    public async Task What_is_refused_leaves_no_link_and_no_address_behind()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        await world.NetworkAsync("back", "10.78.0.0/24", "10.78.0.1");
        var a = await world.ContainerAsync("a", "web");
        await world.ContainerAsync("db", "back");
        // Without their flags: the kernel notices a change of carrier later.
        string Links() => NetworkWorld.In(world.HostNs, "sh", "-c", "ip -o link | cut -d: -f1,2");
        var links = Links();
        // Somebody in the container has taken the name that its next interface would have.
        NetworkWorld.In(a.NetnsPath, "ip", "link", "add", "eth1", "type", "bridge");
        await Assert.ThrowsAnyAsync<Exception>(() => world.Networks.ConnectAsync("a", new EndpointRequest { NetworkId = "back" }, default));
        NetworkWorld.In(a.NetnsPath, "ip", "link", "del", "eth1");
        var taken = await Assert.ThrowsAsync<NetworkException>(
            () => world.Networks.ConnectAsync(
                "a", new EndpointRequest { NetworkId = "back", Address = IPAddress.Parse("10.78.0.2") }, default));
        Assert.StartsWith("address 10.78.0.2 of network back is in use by container db", taken.Message, StringComparison.Ordinal);
        Assert.Equal(links, Links());
        Assert.Equal("10.78.0.3",
            (await world.Networks.ConnectAsync("a", new EndpointRequest { NetworkId = "back" }, default)).Endpoints[1].Address!.ToString());
    }

    private static string DefaultRoute(Sandbox sandbox) => NetworkWorld.In(sandbox.NetnsPath, "ip", "route", "show", "default");
}
