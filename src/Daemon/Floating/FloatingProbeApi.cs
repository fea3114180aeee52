using System.Net;
using System.Net.Sockets;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Daemon.Floating;

/// <summary>Finds out whether an address is free on the nodes' LAN, before it becomes a floating one.</summary>
internal sealed class FloatingProbeApi(Func<RemoteEngineClient?> engines, TimeProvider time)
{
    private const int DiscardPort = 9;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The kernel asks three times, a second apart. A machine on Wi-Fi may miss a request.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>The route at which each node responds for itself.</summary>
    internal void MapNode(ApiRouter router) => router.Map("GET", FloatingProbe.NodeRoute, Permission.Admin, async request =>
        await request.ReplyAsync(AddressText.TryRead(request.Query("address"), out var address)
            ? await ProbeAsync(address, request.Stop)
            : throw new ApiException(400, "query parameter 'address' must be an IP address")));

    /// <inheritdoc cref="Manager.Api.ProbeFloatingAddress"/>
    internal Task<IReadOnlyList<FloatingProbe>> AskNodesAsync(
        ClusterState state, IReadOnlyList<Node> nodes, string address, CancellationToken stop)
    {
        var client = engines() ?? throw new ApiException(503, "This node is not part of a swarm.");
        var path = $"{FloatingProbe.NodeRoute}?address={Uri.EscapeDataString(address)}";
        return new NodeFanOut(NodeTimeout, time).AskAsync(
            nodes,
            async (node, ends) => (await client.AskAsync(state, node.Id, HttpMethod.Get, path, body: null, ends)).Read<FloatingProbe>(),
            Fail, stop);

        static FloatingProbe Fail(Node node, string reason) =>
            new() { Hostname = node.Description?.Hostname ?? node.Id.Value, Failure = reason };
    }

    private async Task<FloatingProbe> ProbeAsync(IPAddress address, CancellationToken stop)
    {
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        var (host, probe) = (HostLinks.Read(route), new FloatingProbe { Hostname = Environment.MachineName });
        if (host.Addresses.Any(own => own.Address.Equals(address)))
            return probe with { Conflict = $"{address} is an address of node {probe.Hostname}: choose a free one" };
        if (FloatingSubnet.Find(address, host) is not { } subnet)
            return probe;
        return probe with
        {
            IsOnSubnet = true,
            Conflict = subnet.Conflict ?? await FindUserAsync(route, subnet, stop),
            Failure = KeepalivedProcess.Find() is null ? KeepalivedProcess.Missing : null,
        };
    }

    /// <summary>
    /// An empty datagram makes the kernel resolve the address, by ARP or neighbour discovery. The other machine's firewall does not keep it
    /// from replying to that.
    /// </summary>
    private async Task<string?> FindUserAsync(NetlinkSocket route, FloatingSubnet subnet, CancellationToken stop)
    {
        var (address, batch) = (subnet.Address, new NetlinkBatch());
        batch.DeleteNeighbour(subnet.Link.Index, address); // the entry may be that of a machine that has gone
        route.Execute(batch, Errno.ENOENT);
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(subnet.Own.Address, 0));
            await socket.SendToAsync(ReadOnlyMemory<byte>.Empty, new IPEndPoint(address, DiscardPort), stop);
        }
        catch (SocketException failure)
        {
            throw new ApiException(500, $"it cannot look for {address} on {subnet.Link.Name}: {failure.Message}", inner: failure);
        }

        await Task.Delay(ReplyTimeout, time, stop);
        var user = route.List(request => request.DumpNeighbours(address.AddressFamily), RouteParsers.Neighbour)
            .Find(entry => entry.Link == subnet.Link.Index && address.Equals(entry.Address))?.Mac;
        return user is null
            ? null
            : $"{address} is in use by the machine with the MAC address {string.Join(':', user.GetAddressBytes().Select(Hex))}: "
                + "choose a free one, outside the range of the LAN's DHCP server";

        static string Hex(byte value) => Convert.ToHexStringLower([value]);
    }
}
