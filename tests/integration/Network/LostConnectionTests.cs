using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>The near host resets its clients' connections to a task of the far host, which itself sends nothing.</summary>
public sealed class LostConnectionTests : IDisposable
{
    private const string NetworkId = "both";
    private const int Published = 8081;
    private const int Target = 81;
    private const int Unresponsive = 82;

    private readonly OpenSockets opened = [];

    [Theory]
    [InlineData("10.6.0.", "203.0.113.1", "127.0.0.1", 0)]
    [InlineData("10.6.0.", "203.0.113.1", "203.0.113.1", 1)]
    [InlineData("fd00:6::", "2001:db8:1::1", "2001:db8:1::1", 0)]
    [InlineData("fd00:6::", "2001:db8:1::1", "2001:db8:1::1", 1)]
    public async Task Idle_and_connecting_clients_get_a_reset_by_every_path_and_later_ones_stay(
        string prefix, string host, string own, int bridgeCallsNetfilter)
    {
        await using var world = await TunnelWorld.CreateAsync(
            $"echo {bridgeCallsNetfilter} | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables");
        using var closedFirst = opened;
        NetworkWorld.In(world.Near.HostNs, "ip", "address", "add", "2001:db8:1::1/64", "dev", "up1", "nodad");
        NetworkWorld.In(world.ClientNs, "ip", "address", "add", "2001:db8:1::2/64", "dev", "up1", "nodad");
        var (neighbour, task) = (await JoinAsync(world, world.Near, 2, 3), await JoinAsync(world, world.Far, 3, 2));
        NetworkWorld.In(task.NetnsPath, "nft",
            $"add table inet t {{ chain c {{ type filter hook input priority 0; tcp dport {Unresponsive} drop; }}; }}");
        var listener = await ListenAsync(task.NetnsPath, $"{prefix}3");
        await ListenAsync(world.FarContainer.NetnsPath, $"{TunnelWorld.FarAddress}");
        (string Ns, string Address, int Port)[] paths =
        [
            (neighbour.NetnsPath, $"{prefix}3", Target), (neighbour.NetnsPath, $"{prefix}9", Target),
            (neighbour.NetnsPath, host, Published), (world.ClientNs, host, Published),
            (world.Near.HostNs, own, Published), (world.Near.HostNs, $"{prefix}3", Target),
        ];
        var waiting = new List<(string Path, Task Call)>();
        foreach (var (ns, address, port) in paths)
        {
            waiting.Add(($"{address}:{port} from {ns}", (await ConnectAsync(ns, address, port)).ReceiveAsync(new byte[1])));
            opened.Add(await listener.AcceptAsync(TestContext.Current.CancellationToken));
            waiting.Add(($"a SYN to {address} from {ns}", (await CreateAsync(ns)).ConnectAsync(IPAddress.Parse(address), port + 1)));
        }

        var other = await ConnectAsync(world.NearContainer.NetnsPath, $"{TunnelWorld.FarAddress}", Target);

        await world.Near.Networks.ResetConnectionsAsync(
            [new(NetworkId, IPAddress.Parse($"{prefix}3"), NetworkWorld.OutsideAddress)], default);

        List<Socket> staying = [other];
        foreach (var (ns, address, port) in paths)
            staying.Add(await ConnectAsync(ns, address, port));
        await Task.WhenAny(Task.WhenAll(waiting.Select(one => one.Call)), Task.Delay(TestTimeout.Default, TimeProvider.System));
        Assert.Empty(waiting.Where(one => one.Call.Exception?.InnerException is not SocketException
        {
            SocketErrorCode: SocketError.ConnectionReset or SocketError.ConnectionRefused,
        }).Select(one => one.Path));
        staying.ForEach(socket => socket.Send("still here"u8));
        await Shell.EventuallyAsync("the rules are gone",
            () => Task.FromResult(string.Concat(paths.Select(path => NetworkWorld.In(path.Ns, "nft", "list", "tables")))),
            tables => !tables.Contains("orch-resets", StringComparison.Ordinal));
        Assert.DoesNotContain(staying, socket => socket.Poll(TimeSpan.Zero, SelectMode.SelectRead));

        // The sockets that were reset are still open, and must not hold a link.
        await world.Near.Networks.RemoveAllAsync(default).WaitAsync(TestTimeout.Default);
    }

    public void Dispose() => opened.Dispose();

    /// <summary>The task has the addresses that end in 3, and its service those that end in 9.</summary>
    private static async Task<Sandbox> JoinAsync(TunnelWorld world, NetworkWorld host, int own, int other)
    {
        var table = await world.TableAsync(host, isEncrypted: false);
        await host.Networks.ApplyTunnelsAsync(
            table with
            {
                Networks = [.. table.Networks, new(NetworkId, TunnelWorld.Vxlan + 1) { HasIpv6 = true }],
                Endpoints =
                [
                    .. table.Endpoints, new(NetworkId, V4(other), table.Peers[0]),
                    new(NetworkId, V6(other), table.Peers[0]) { Ipv4 = V4(other) },
                ],
            }, default);
        await host.Networks.EnsureNetworkAsync(
            new()
            {
                Id = NetworkId, Name = NetworkId,
                Subnets = [new(IPNetwork.Parse("10.6.0.0/24"), V4(1)), new(IPNetwork.Parse("fd00:6::/64"), V6(1))],
            }, default);
        await host.Networks.ApplyServicesAsync(
            new()
            {
                Version = 2, Ports = [Port(Published, Target), Port(Published + 1, Unresponsive)],
                VirtualAddresses = [new(NetworkId, V4(9), [V4(3)]), new(NetworkId, V6(9), [V6(3)])],
            }, default);
        return await host.Networks.AttachAsync(
            new() { Id = "both", Hostname = "both", Endpoints = [new() { NetworkId = NetworkId, Address = V4(own), Address6 = V6(own) }] },
            default);

        static IPAddress V4(int number) => IPAddress.Parse($"10.6.0.{number}");
        static IPAddress V6(int number) => IPAddress.Parse($"fd00:6::{number}");
        static PublishedPort Port(int port, int target) => new()
        {
            ServiceId = "db", ServiceName = "db", Protocol = PortProtocol.Tcp, Port = port, TargetPort = target,
            Backends = [new(V4(3)), new(V6(3))],
        };
    }

    private async Task<Socket> ListenAsync(string ns, string address)
    {
        using var sockets = new HostSockets(ns);
        var listener = await sockets.BindAsync(PortProtocol.Tcp, IPAddress.Parse(address), Target);
        opened.Add(listener);
        return listener;
    }

    /// <summary>A socket for both families, as Java and .NET make them.</summary>
    private async Task<Socket> CreateAsync(string ns)
    {
        using var sockets = new HostSockets(ns);
        var socket = await sockets.CreateAsync(AddressFamily.InterNetworkV6, SocketType.Stream);
        opened.Add(socket);
        socket.DualMode = true;
        return socket;
    }

    private async Task<Socket> ConnectAsync(string ns, string address, int port)
    {
        var socket = await CreateAsync(ns);
        await socket.ConnectAsync(IPAddress.Parse(address), port).WaitAsync(NamespaceClient.Deadline);
        return socket;
    }

    /// <summary>They are closed before the hosts, whose removal would else wait for ever if one of them held a link.</summary>
    private sealed class OpenSockets : List<Socket>, IDisposable
    {
        public void Dispose() => ForEach(socket => socket.Dispose());
    }
}
