using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>
/// Two hosts with a tunnel between them and a container on each. The far host's container serves a published port. A client is connected
/// to the near host, and the far host has no route to it.
/// </summary>
internal sealed class TunnelWorld : IAsyncDisposable
{
    internal const int Vxlan = 4100;
    internal const int Port = 4789;
    internal const string NetworkId = "overlay";

    internal static readonly IPAddress NearAddress = IPAddress.Parse("10.9.0.2");
    internal static readonly IPAddress FarAddress = IPAddress.Parse("10.9.0.3");

    private readonly Stack<Func<ValueTask>> cleanUp = new();

    internal NetworkWorld Near { get; private set; } = null!;

    internal NetworkWorld Far { get; private set; } = null!;

    internal Sandbox NearContainer { get; private set; } = null!;

    internal Sandbox FarContainer { get; private set; } = null!;

    internal string ClientNs => $"/run/netns/oc{Near.Id}";

    /// <param name="prepare">A shell command that runs on both hosts before they have networks.</param>
    internal static async Task<TunnelWorld> CreateAsync(string prepare = ":", bool isEncrypted = false)
    {
        var world = new TunnelWorld();
        try
        {
            await world.BuildAsync(prepare, isEncrypted);
            return world;
        }
        catch
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gives both hosts their tables, with the other's present key.</summary>
    internal async Task MeetAsync(bool isEncrypted)
    {
        await Near.Networks.ApplyTunnelsAsync(await TableAsync(Near, isEncrypted), default);
        await Far.Networks.ApplyTunnelsAsync(await TableAsync(Far, isEncrypted), default);
    }

    internal async Task<TunnelTable> TableAsync(NetworkWorld host, bool isEncrypted)
    {
        var (local, peer, other, container) = host == Near
            ? (NetworkWorld.HostAddress, NetworkWorld.OutsideAddress, Far, FarAddress)
            : (NetworkWorld.OutsideAddress, NetworkWorld.HostAddress, Near, NearAddress);
        return new()
        {
            Local = local, Port = Port, Peers = [peer], Probed = [peer], Networks = [new(NetworkId, Vxlan) { IsEncrypted = isEncrypted }],
            Keys = isEncrypted ? [new(peer, (await other.Networks.TunnelKeyAsync())!)] : [], Endpoints = [new(NetworkId, container, peer)],
        };
    }

    /// <summary>The far container answers its neighbour, and the client through the near host's published port.</summary>
    internal async Task AssertConnectedAsync()
    {
        Assert.Equal($"web {NearAddress}", await NamespaceClient.FetchAsync(NearContainer.NetnsPath, $"{FarAddress}", 80));
        Assert.Equal("web 203.0.113.2", await NamespaceClient.FetchAsync(ClientNs, "203.0.113.1", 8080));
    }

    public async ValueTask DisposeAsync()
    {
        while (cleanUp.TryPop(out var step))
            await step();
    }

    private static async Task<Sandbox> JoinAsync(NetworkWorld host, IPAddress address)
    {
        await host.NetworkAsync(NetworkId, "10.9.0.0/24", "10.9.0.1");
        await host.Networks.ApplyServicesAsync(
            new()
            {
                Version = 1,
                Ports =
                [
                    new()
                    {
                        ServiceId = "web", ServiceName = "web", Protocol = PortProtocol.Tcp, Port = 8080, TargetPort = 80,
                        Backends = [new(FarAddress)],
                    },
                ],
            }, default);
        return await host.Networks.AttachAsync(
            new() { Id = "task", Hostname = "task", Endpoints = [new() { NetworkId = NetworkId, Address = address }] }, default);
    }

    private async Task BuildAsync(string prepare, bool isEncrypted)
    {
        Near = await NetworkWorld.CreateAsync();
        cleanUp.Push(Near.DisposeAsync);
        Assert.SkipWhen(
            isEncrypted && await Near.Networks.TunnelKeyAsync() is null, "needs a kernel with IPsec: scripts/prove-hosts has one");
        Far = await Near.OppositeAsync();
        cleanUp.Push(Far.DisposeAsync);
        NetworkWorld.Run("ip", "netns", "add", $"oc{Near.Id}");
        cleanUp.Push(() =>
        {
            NetworkWorld.Run("ip", "netns", "del", $"oc{Near.Id}");
            return ValueTask.CompletedTask;
        });
        NetworkWorld.In(Near.HostNs, "sh", "-ec",
            $"ip link add up1 type veth peer name up1 netns oc{Near.Id}; ip address add 203.0.113.1/24 dev up1; ip link set up1 up");
        NetworkWorld.In(ClientNs, "sh", "-ec", "ip address add 203.0.113.2/24 dev up1; ip link set up1 up");
        NetworkWorld.In(Near.HostNs, "sh", "-ec", prepare);
        NetworkWorld.In(Far.HostNs, "sh", "-ec", prepare);
        await MeetAsync(isEncrypted);
        (NearContainer, FarContainer) = (await JoinAsync(Near, NearAddress), await JoinAsync(Far, FarAddress));
        cleanUp.Push((await NamespaceServer.StartAsync(FarContainer.NetnsPath, 80, "web")).DisposeAsync);
        await Near.Networks.FollowHostAsync();
        await Far.Networks.FollowHostAsync();
    }
}
