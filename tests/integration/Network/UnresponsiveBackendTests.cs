using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Published ports and virtual addresses while some backends do not answer, and no manager says so.</summary>
public sealed class UnresponsiveBackendTests
{
    private static readonly IPAddress Virtual = IPAddress.Parse("10.77.0.99");

    [Fact]
    public async Task A_backend_that_refuses_costs_no_request_while_another_answers()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.ContainerAsync("a", "web");
        var ended = await world.ContainerAsync("ended", "web");
        var client = await world.ContainerAsync("client", "web");
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        await world.Networks.ApplyServicesAsync(Table(a.Endpoints[0].Address!, ended.Endpoints[0].Address!), default);
        using var stop = new CancellationTokenSource();
        var watching = world.Networks.WatchAsync(stop.Token);
        // One at a time, so that a second attempt meets the next backend in turn. Several at once rely on the watch to leave the
        // refusing one out within the second before they ask again, which a busy machine may not manage.
        for (var round = 0; round < 3; round++)
        {
            Assert.StartsWith("a ", await NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8080), StringComparison.Ordinal);
            Assert.StartsWith("a ", await NamespaceClient.FetchAsync(client.NetnsPath, Virtual.ToString(), 80), StringComparison.Ordinal);
        }

        await stop.CancelAsync();
        await watching;

        await world.Networks.ApplyServicesAsync(Table(ended.Endpoints[0].Address!) with { Version = 2 }, default);
        foreach (var (ns, address, port) in new[] { (world.OutsideNs, "198.51.100.1", 8080), (client.NetnsPath, Virtual.ToString(), 80) })
            Assert.Equal(SocketError.ConnectionRefused,
                (await Assert.ThrowsAsync<SocketException>(() => NamespaceClient.FetchAsync(ns, address, port))).SocketErrorCode);
    }

    [Fact]
    public async Task A_backend_whose_host_is_gone_is_left_out()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.ContainerAsync("a", "web");
        var client = await world.ContainerAsync("client", "web");
        await using var server = await NamespaceServer.StartAsync(a.NetnsPath, 80, "a");
        var gone = IPAddress.Parse("10.77.0.77");
        await world.Networks.ApplyTunnelsAsync(new()
        {
            Local = NetworkWorld.HostAddress, Port = 4789, Peers = [NetworkWorld.OutsideAddress], Networks = [new("web", 4097)],
            Endpoints = [new("web", gone, NetworkWorld.OutsideAddress)],
        }, default);
        await world.Networks.ApplyServicesAsync(Table(a.Endpoints[0].Address!, gone), default);
        using var stop = new CancellationTokenSource();
        var watching = world.Networks.WatchAsync(stop.Token);
        await AssertServesAsync(world, client);
        await stop.CancelAsync(); // or it would let the backend in again after its rest
        await watching;
        Assert.DoesNotContain(gone.ToString(),
            NetworkWorld.In(world.HostNs, "nft", "list", "chain", "ip", $"orch-{world.Id}", "port-tcp-8080"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_half_closed_connection_is_remembered_for_an_hour()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.ContainerAsync("a", "web");
        var client = await world.ContainerAsync("client", "web");
        await world.Networks.ApplyServicesAsync(Table(a.Endpoints[0].Address!), default);
        using var inside = new HostSockets(a.NetnsPath);
        using var server = await inside.BindAsync(PortProtocol.Tcp, IPAddress.Any, 80);
        foreach (var (from, at, address, port) in new[] { (world.OutsideNs, world.HostNs, NetworkWorld.HostAddress, 8080),
            (client.NetnsPath, client.NetnsPath, Virtual, 80) })
        {
            using var sockets = new HostSockets(from);
            using var asks = await sockets.CreateAsync(AddressFamily.InterNetwork, SocketType.Stream);
            await asks.ConnectAsync(new IPEndPoint(address, port), TestContext.Current.CancellationToken);
            using var accepted = await server.AcceptAsync(TestContext.Current.CancellationToken);
            asks.Shutdown(SocketShutdown.Send);
            Assert.Equal(0, await accepted.ReceiveAsync(new byte[1], TestContext.Current.CancellationToken));
            await accepted.SendAsync("late"u8.ToArray(), TestContext.Current.CancellationToken); // also acknowledges the end
            Assert.Equal(4, await asks.ReceiveAsync(new byte[8], TestContext.Current.CancellationToken));
            Assert.InRange(Left(at), 3000, 3600);
        }
    }

    /// <summary>The seconds for which the kernel will remember the half-closed connection.</summary>
    private static int Left(string ns)
    {
        var line = NetworkWorld.In(ns, "cat", "/proc/net/nf_conntrack").Split('\n')
            .First(line => line.Contains("CLOSE_WAIT", StringComparison.Ordinal));
        return int.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[4], CultureInfo.InvariantCulture);
    }

    /// <summary>Several requests at once from outside and from a container, so that each backend gets some.</summary>
    private static async Task AssertServesAsync(NetworkWorld world, Sandbox client)
    {
        var accepted = await Task.WhenAll(Enumerable.Range(0, 6).SelectMany(_ => new[]
        {
            NamespaceClient.FetchAsync(world.OutsideNs, "198.51.100.1", 8080),
            NamespaceClient.FetchAsync(client.NetnsPath, Virtual.ToString(), 80),
        }));
        Assert.All(accepted, response => Assert.StartsWith("a ", response, StringComparison.Ordinal));
    }

    private static ServiceTable Table(params ImmutableArray<IPAddress> backends) => new()
    {
        Version = 1,
        Ports =
        [
            new PublishedPort
            {
                ServiceId = "svc", ServiceName = "web", Protocol = PortProtocol.Tcp, Port = 8080, TargetPort = 80,
                Backends = [.. backends.Select(address => new Backend(address))],
            },
        ],
        VirtualAddresses = [new("web", Virtual, backends)],
    };
}
