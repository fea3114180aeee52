using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Daemon.Identity;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Daemon.Discovery;

/// <summary>
/// Asks for the cluster's managers on this node's link, by one UDP broadcast to the cluster port's number, and responds on a manager. A
/// response proves nothing: its source is only an address to call.
/// </summary>
/// <remarks>
/// Queries leave from that same port, because a firewall does not take the response to a broadcast for a part of its connection.
/// </remarks>
internal sealed class LinkQuery(Func<NodeIdentity> identity, LoopServices services)
{
    private static readonly TimeSpan ResponseTime = TimeSpan.FromMilliseconds(300);
    private static readonly IPAddress AllNodes = IPAddress.Parse("ff02::1");

    private readonly byte[] query = Encode('?', identity().ClusterId);
    private readonly byte[] response = Encode('!', identity().ClusterId);
    private readonly TaskCompletionSource needed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Socket?> opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, bool> responders = new(StringComparer.Ordinal);

    private int Port => ManagerSearchPlan.PortOf(identity().ListenAddr);

    /// <summary>The port is opened by this call or by the first query.</summary>
    internal void Listen() => needed.TrySetResult();

    internal async Task<IReadOnlyList<string>> AskAsync(IReadOnlyList<int> ports, CancellationToken stop)
    {
        Listen();
        if (await opened.Task.WaitAsync(stop) is not { } socket || FindBroadcast(identity()) is not { } everyone)
            return [];
        responders.Clear();
        foreach (var port in ports)
            await SendAsync(socket, query, new(everyone, port), stop);
        await Task.Delay(ResponseTime, services.Time, stop);
        return [.. responders.Keys];
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        await needed.Task.WaitAsync(stop);
        using var socket = Open();
        opened.TrySetResult(socket);
        await (socket is null
            ? Task.Delay(Timeout.InfiniteTimeSpan, services.Time, stop)
            : new LoopWork("link query", services.Time, services.Log).ForeverAsync("receiving", () => ReceiveAsync(socket, stop), stop));
    }

    /// <summary>Both kinds have the same length, so a response amplifies nothing.</summary>
    private static byte[] Encode(char kind, string clusterId) =>
        [.. "orch"u8, (byte)kind, .. SHA256.HashData(Encoding.UTF8.GetBytes(clusterId)).AsSpan(0, 16)];

    /// <summary>The address of all hosts on the link of the node's address; null if it has no link, or one of point to point.</summary>
    private static IPAddress? FindBroadcast(NodeIdentity own) =>
        (from link in HostInterfaces.List()
         from unicast in link.GetIPProperties().UnicastAddresses
         where unicast.Address.ToString() == own.Address && !IPAddress.IsLoopback(unicast.Address)
         select Broadcast(link, unicast)).FirstOrDefault();

    private static IPAddress? Broadcast(NetworkInterface link, UnicastIPAddressInformation own)
    {
        if (own.Address.AddressFamily == AddressFamily.InterNetworkV6)
            return new(AllNodes.GetAddressBytes(), link.GetIPProperties().GetIPv6Properties().Index);
        return own.PrefixLength > 30
            ? null
            : new([.. own.Address.GetAddressBytes().Zip(own.IPv4Mask.GetAddressBytes(), (part, mask) => (byte)(part | ~mask))]);
    }

    private Socket? Open()
    {
        var isIpv6 = identity().Address.Contains(':', StringComparison.Ordinal);
        var socket = new Socket(isIpv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.EnableBroadcast = true;
            socket.SetSocketOption(isIpv6 ? SocketOptionLevel.IPv6 : SocketOptionLevel.IP, SocketOptionName.PacketInformation, true);
            socket.Bind(new IPEndPoint(isIpv6 ? IPAddress.IPv6Any : IPAddress.Any, Port));
            return socket;
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            services.Log.LinkQueryFailed(Port, failure.Message);
            return null;
        }
    }

    private async Task ReceiveAsync(Socket socket, CancellationToken stop)
    {
        var buffer = new byte[query.Length + 1];
        var received = await socket.ReceiveMessageFromAsync(buffer, socket.LocalEndPoint!, stop);
        var (source, packet) = ((IPEndPoint)received.RemoteEndPoint, buffer[..received.ReceivedBytes]);
        if (packet.AsSpan().SequenceEqual(response) && responders.Count < ManagerSearchPlan.MaxAddresses)
            responders[source.ToString()] = true;
        // Routers do not forward a broadcast, so only hosts on the link get a response.
        if (packet.AsSpan().SequenceEqual(query) && identity() is { Worker: false } own
            && FindBroadcast(own)?.GetAddressBytes().SequenceEqual(received.PacketInformation.Address.GetAddressBytes()) == true)
            await SendAsync(socket, response, source, stop);
    }

    private async Task SendAsync(Socket socket, byte[] packet, IPEndPoint target, CancellationToken stop)
    {
        try
        {
            await socket.SendToAsync(packet, target, stop);
        }
        catch (SocketException failure)
        {
            services.Log.LinkQueryFailed(Port, failure.Message);
        }
    }
}
