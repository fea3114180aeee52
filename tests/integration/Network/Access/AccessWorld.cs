using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network.Access;

/// <summary>A host with three containers on one network with both families: db, which admits only api, and other.</summary>
internal sealed class AccessWorld(NetworkWorld world) : IAsyncDisposable
{
    internal const string NetworkId = "shared";
    private static readonly string[] Names = ["db", "api", "other"];

    /// <summary>A refused packet gets no response. An admitted one has its response long before.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(700);

    private readonly Dictionary<string, Sandbox> containers = [];
    private readonly List<IAsyncDisposable> servers = [];

    internal NetworkWorld Host => world;

    internal static async Task<AccessWorld> CreateAsync(int bridgeCallsNetfilter = 0)
    {
        var made = new AccessWorld(await NetworkWorld.CreateAsync(bridgeCallsNetfilter));
        made.Host.RemoveFirewall();
        await made.Host.Networks.EnsureNetworkAsync(
            new()
            {
                Id = NetworkId, Name = NetworkId,
                Subnets =
                [
                    new(IPNetwork.Parse("10.9.0.0/24"), IPAddress.Parse("10.9.0.1")),
                    new(IPNetwork.Parse("fd09::/64"), IPAddress.Parse("fd09::1")),
                ],
            }, default);
        await made.AllowAsync("api");
        foreach (var name in Names)
            await made.StartAsync(name);
        return made;
    }

    internal static string Address(string name, bool isIpv6 = false) => $"{(isIpv6 ? "fd09::" : "10.9.0.")}{Array.IndexOf(Names, name) + 2}";

    internal static AccessTable Table(string[] clients, params PortConfig[] ports) => new()
    {
        Services = [new(new("db"), "db") { Allow = clients, Clients = [new("db"), .. clients.Select(name => new ServiceId(name))], Ports = ports }],
        Members =
        [
            .. from name in clients.Append("db")
               from isIpv6 in (bool[])[false, true]
               select new MemberAddress(Address(name, isIpv6), new(NetworkId), new(name)),
        ],
    };

    internal string this[string name] => containers.GetValueOrDefault(name)?.NetnsPath ?? world.OutsideNs;

    internal Task AllowAsync(params string[] clients) => world.Networks.ApplyAccessAsync(Table(clients), default);

    /// <summary>Starts a container with a TCP server on port 80 and a UDP server on port 81.</summary>
    internal async Task<Sandbox> StartAsync(string name, Func<SandboxRequest, SandboxRequest>? change = null)
    {
        var endpoint = !Names.Contains(name) ? new EndpointRequest { NetworkId = NetworkId }
            : new() { NetworkId = NetworkId, Address = IPAddress.Parse(Address(name)), Address6 = IPAddress.Parse(Address(name, true)) };
        var request = new SandboxRequest { Id = name, Hostname = name, Service = name, Endpoints = [endpoint] };
        containers[name] = await world.Networks.AttachAsync(change?.Invoke(request) ?? request, default);
        foreach (var address in (string[])["0.0.0.0", "::"])
        {
            await ServeAsync(this[name], 80, PortProtocol.Tcp, address);
            await ServeAsync(this[name], 81, PortProtocol.Udp, address);
        }

        return containers[name];
    }

    internal async Task ServeAsync(string ns, int port, PortProtocol protocol = PortProtocol.Tcp, string address = "0.0.0.0") =>
        servers.Add(await NamespaceServer.StartAsync(ns, port, "server", protocol, address));

    internal async Task<Socket> OpenAsync(string from, IPAddress to, SocketType type = SocketType.Stream)
    {
        using var sockets = new HostSockets(this[from]);
        return await sockets.CreateAsync(to.AddressFamily, type);
    }

    /// <summary>Port 81 is UDP, and any other is TCP.</summary>
    internal async Task AssertOpenAsync(string from, string address, int port = 80) => Assert.NotEmpty(port == 81
        ? await NamespaceClient.AskAsync(this[from], address, port, [1])
        : System.Text.Encoding.UTF8.GetBytes(await NamespaceClient.FetchAsync(this[from], address, port)));

    internal async Task AssertClosedAsync(string from, string address, int port = 80, string? source = null)
    {
        var target = new IPEndPoint(IPAddress.Parse(address), port);
        using var socket = await OpenAsync(from, target.Address, port == 81 ? SocketType.Dgram : SocketType.Stream);
        using var silence = new CancellationTokenSource(Silence);
        if (source is not null)
            socket.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            if (port != 81)
            {
                await socket.ConnectAsync(target, silence.Token);
                return;
            }

            socket.EnableBroadcast = true;
            await socket.SendToAsync(new byte[1], target, silence.Token);
            await socket.ReceiveAsync(new byte[64], silence.Token);
        });
    }

    internal async Task<long> RefusedAsync(string rule) =>
        (await world.Networks.CountAsync()).Refused.Where(one => one.Rule.Name == rule).Sum(one => one.Packets);

    internal string ListTables() => NetworkWorld.In(world.HostNs, "nft", "list", "tables");

    public async ValueTask DisposeAsync()
    {
        foreach (var server in servers)
            await server.DisposeAsync();
        await world.DisposeAsync();
    }
}
