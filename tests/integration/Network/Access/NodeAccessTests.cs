using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Network;
using static Orchestrator.Tests.Integration.Network.Access.AccessWorld;

namespace Orchestrator.Tests.Integration.Network.Access;

/// <summary>Connections to the addresses of nodes: published ports with <c>allow</c>, previews, and the metadata service.</summary>
public sealed class NodeAccessTests
{
    private const string Host = "198.51.100.1", Outside = "198.51.100.2";

    [Theory]
    [InlineData("198.51.100.2", true, false)]
    [InlineData("203.0.113.7 198.51.96.0/20 10.0.0.0/8", true, false)]
    [InlineData("198.51.100.3 2001:db8::/32", false, false)]
    [InlineData("private", false, false)]
    [InlineData("0.0.0.0/0", true, true)]
    public async Task A_port_admits_its_clients_and_a_range_admits_no_container(string allow, bool admitsOutside, bool admitsContainer)
    {
        await using var world = await CreateAsync(bridgeCallsNetfilter: 1);
        await PublishAsync(world, 80, allow.Split(' '));

        await (admitsOutside ? world.AssertOpenAsync("outside", Host) : world.AssertClosedAsync("outside", Host));
        foreach (var address in (string[])[Host, "10.9.0.1"])
            await (admitsContainer ? world.AssertOpenAsync("other", address) : world.AssertClosedAsync("other", address));

        await world.AssertOpenAsync("api", Address("db"));
        await (allow is "private" or "0.0.0.0/0" ? world.AssertOpenAsync("api", Host) : world.AssertClosedAsync("api", Host));
        Assert.StartsWith("server", await NamespaceClient.FetchAsync(world.Host.HostNs, Host, 80), StringComparison.Ordinal);
        Assert.Equal(admitsOutside && admitsContainer, await world.RefusedAsync("80/tcp") == 0);
    }

    [Fact]
    public async Task A_connection_to_a_port_ends_with_its_right()
    {
        await using var world = await CreateAsync();
        await PublishAsync(world, 90, Outside);
        using var listener = await world.OpenAsync("db", IPAddress.Any);
        listener.Bind(new IPEndPoint(IPAddress.Any, 90));
        listener.Listen();
        using var socket = await world.OpenAsync("outside", IPAddress.Any);
        await socket.ConnectAsync(IPAddress.Parse(Host), 90, TestContext.Current.CancellationToken);

        await PublishAsync(world, 90, "203.0.113.7");

        socket.Send("hello"u8);
        await Assert.ThrowsAsync<SocketException>(() => socket.ReceiveAsync(new byte[1], TestContext.Current.CancellationToken).AsTask());
    }

    [Fact]
    public async Task A_program_that_has_taken_the_port_keeps_its_clients()
    {
        await using var world = await CreateAsync();
        await world.ServeAsync(world.Host.HostNs, 8080);

        await PublishAsync(world, 8080, "203.0.113.7");

        await world.AssertOpenAsync("outside", Host, 8080);
    }

    [Fact]
    public async Task A_preview_reaches_routes_and_other_machines_but_nothing_else_on_a_node()
    {
        await using var world = await CreateAsync();
        const string otherNode = "198.51.100.3";
        NetworkWorld.In(world.Host.OutsideNs, "ip", "address", "add", $"{otherNode}/24", "dev", "up0");
        await world.ServeAsync(world.Host.OutsideNs, 8080);
        await world.ServeAsync(world.Host.HostNs, 443);
        await PublishAsync(world, 8080);
        await world.Host.Networks.ApplyAccessAsync(new() { Nodes = [new(new("other"), [otherNode])], RoutePorts = [443] }, default);

        await world.StartAsync("preview", request => request with { IsPreview = true });

        await world.AssertOpenAsync("preview", Host, 443);
        await world.AssertOpenAsync("preview", Outside, 8080);
        foreach (var address in (string[])[Host, "10.9.0.1", otherNode])
        {
            await world.AssertClosedAsync("preview", address, 8080);
            await world.AssertOpenAsync("other", address, 8080);
        }

        await world.AssertClosedAsync("preview", Address("other")); // the network is this host's own, like that of a build
    }

    [Theory]
    [InlineData("10.8.0.1", "0.0.0.0")]
    [InlineData("fd08::1", "::")]
    public async Task Only_a_container_with_another_network_reaches_its_node_from_an_internal_network(string gateway, string any)
    {
        await using var world = await CreateAsync(bridgeCallsNetfilter: 1);
        var back = new EndpointRequest { NetworkId = new('b', IdText.ClusterLength) };
        await world.Host.Networks.EnsureNetworkAsync(
            new()
            {
                Id = back.NetworkId, Name = "back", Internal = true,
                Subnets =
                [
                    new(IPNetwork.Parse("10.8.0.0/24"), IPAddress.Parse("10.8.0.1")),
                    new(IPNetwork.Parse("fd08::/64"), IPAddress.Parse("fd08::1")),
                ],
            }, default);
        await world.ServeAsync(world.Host.HostNs, 80, PortProtocol.Tcp, any);
        await world.ServeAsync(world.Host.HostNs, 81, PortProtocol.Udp, any);

        var inner = await world.StartAsync("inner", request => request with { Endpoints = [back] });
        var both = await world.StartAsync("both", request => request with { Endpoints = [back, .. request.Endpoints] });

        foreach (var port in (int[])[80, 81])
        {
            await world.AssertClosedAsync("inner", gateway, port);
            await world.AssertOpenAsync("both", gateway, port);
            await world.AssertOpenAsync("inner", AddressOf(both), port);
            await world.AssertOpenAsync("both", AddressOf(inner), port);
        }

        Assert.StartsWith("server", await NamespaceClient.FetchAsync(world.Host.HostNs, AddressOf(inner), 80), StringComparison.Ordinal);
        Assert.NotEqual(0, await world.RefusedAsync("internal"));
        NetworkWorld.In(world["both"], "busybox", "ping", "-c1", gateway);
        Assert.ThrowsAny<Exception>(() => NetworkWorld.In(world["inner"], "busybox", "ping", "-c1", "-W1", gateway));

        string AddressOf(Sandbox container) => $"{container.Endpoints[0].AddressOf(IPAddress.Parse(gateway).AddressFamily)}";
    }

    [Fact]
    public async Task The_metadata_service_is_closed_to_a_build_and_to_the_running_tasks_of_a_stack_except_as_a_resolver()
    {
        await using var world = await CreateAsync();
        var standIn = $"{NetworkWorld.MetadataAddress}";
        NetworkWorld.In(world.Host.OutsideNs, "ip", "address", "add", $"{standIn}/24", "dev", "up0");
        await world.ServeAsync(world.Host.OutsideNs, 80);
        await world.ServeAsync(world.Host.OutsideNs, 53);

        await world.StartAsync("deployed", request => request with { ClosesMetadata = true });

        await world.AssertClosedAsync("deployed", standIn);
        await world.AssertOpenAsync("deployed", standIn, 53);
        await world.AssertOpenAsync("deployed", Outside);
        await world.AssertOpenAsync("other", standIn);
        Assert.Equal(1, await world.RefusedAsync("metadata"));

        await world.StartAsync("running", request => request with { Stack = "shop" });
        await world.Host.Networks.ApplyAccessAsync(new() { ConfinedStacks = ["shop"] }, default);
        await world.AssertClosedAsync("running", standIn);
        await world.Host.Networks.ApplyAccessAsync(new() { ConfinedStacks = ["bank"] }, default);
        await world.AssertOpenAsync("running", standIn);
    }

    private static async Task PublishAsync(AccessWorld world, int port, params string[] allow)
    {
        var target = port == 8080 ? 80 : port;
        await world.Host.Networks.ApplyAccessAsync(
            Table(["api"], new PortConfig { PublishedPort = port, TargetPort = target, Allow = allow }), default);
        var published = new PublishedPort
        {
            ServiceId = "db", ServiceName = "db", Protocol = PortProtocol.Tcp, Port = port, TargetPort = target,
            Backends = [new(IPAddress.Parse(Address("db")))],
        };
        await world.Host.Networks.ApplyServicesAsync(new() { Version = 1, Ports = [published] }, default);
    }
}
