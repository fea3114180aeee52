using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Datagrams that look like a tunnel's, from hosts outside of the cluster.</summary>
public sealed class TunnelGuardTests
{
    private const int InnerPort = 9999;

    [Fact]
    public async Task Only_a_host_of_the_cluster_can_send_frames_into_a_tunnel()
    {
        await using var world = await TunnelWorld.CreateAsync();
        NetworkWorld.In(world.Far.HostNs, "ip", "address", "add", "198.51.100.9/24", "dev", "up0");
        using var inside = new HostSockets(world.FarContainer.NetnsPath);
        using var task = await inside.BindAsync(PortProtocol.Udp, IPAddress.Any, InnerPort);
        var (near, far) = (await AddForeignHostAsync(world.Near), await AddForeignHostAsync(world.Far));

        await SendAsync(near, from: null, NetworkWorld.OutsideAddress, "a container on another host");
        await SendAsync(near, from: null, IPAddress.Parse("198.51.100.9"), "the same, to another address of the host");
        await SendAsync(far, from: null, NetworkWorld.OutsideAddress, "a container on the same host");
        NetworkWorld.In(far, "ip", "address", "add", $"{NetworkWorld.HostAddress}/32", "dev", "eth0");
        await SendAsync(far, NetworkWorld.HostAddress, NetworkWorld.OutsideAddress, "the same, with a member's address");
        await SendAsync(world.Near.HostNs, from: null, NetworkWorld.OutsideAddress, "a member");

        using var timeout = new CancellationTokenSource(NamespaceClient.Deadline);
        var buffer = new byte[100];
        Assert.Equal("a member", Encoding.ASCII.GetString(buffer, 0, await task.ReceiveAsync(buffer, timeout.Token)));
        Assert.Equal(0, task.Available);
    }

    [Fact]
    public async Task Another_programs_tunnel_on_the_same_port_keeps_its_traffic()
    {
        await using var world = await TunnelWorld.CreateAsync();
        foreach (var (ns, number) in new[] { (world.Near.HostNs, 1), (world.ClientNs, 2) })
        {
            NetworkWorld.In(ns, "sh", "-ec", $"""
                ip link add other0 type vxlan id 42 dstport {TunnelWorld.Port} remote 203.0.113.{3 - number}
                ip address add 100.64.0.{number}/24 dev other0; ip link set other0 up
                """);
        }

        Assert.Contains(
            "1 packets received", NetworkWorld.In(world.ClientNs, "busybox", "ping", "-c1", "100.64.0.1"), StringComparison.Ordinal);
    }

    private static async Task<string> AddForeignHostAsync(NetworkWorld host)
    {
        await host.NetworkAsync("local", "10.77.0.0/24", "10.77.0.1");
        return (await host.ContainerAsync("stranger", "local")).NetnsPath;
    }

    private static async Task SendAsync(string ns, IPAddress? from, IPAddress to, string text)
    {
        using var sockets = new HostSockets(ns);
        using var socket = await sockets.CreateAsync(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Bind(new IPEndPoint(from ?? IPAddress.Any, 0));
        await socket.SendToAsync(Encapsulate(text), new IPEndPoint(to, TunnelWorld.Port), TestContext.Current.CancellationToken);
    }

    /// <summary>A VXLAN header, and a frame with a UDP datagram from the near container to the far one.</summary>
    private static byte[] Encapsulate(string text)
    {
        var (source, destination) = (TunnelWorld.NearAddress.GetAddressBytes(), TunnelWorld.FarAddress.GetAddressBytes());
        byte[] udp = [0, 7, InnerPort >> 8, InnerPort & 0xff, 0, (byte)(8 + text.Length), 0, 0, .. Encoding.ASCII.GetBytes(text)];
        byte[] ip = [0x45, 0, 0, (byte)(20 + udp.Length), 0, 1, 0, 0, 64, 17, 0, 0, .. source, .. destination];
        var checksum = 0xffff - (ip.Chunk(2).Sum(word => (word[0] << 8) | word[1]) % 0xffff);
        (ip[10], ip[11]) = ((byte)(checksum >> 8), (byte)checksum);
        byte[] vxlan = [8, 0, 0, 0, 0, TunnelWorld.Vxlan >> 8, TunnelWorld.Vxlan & 0xff, 0];
        return [.. vxlan, 2, 0x42, .. destination, 2, 0x42, .. source, 8, 0, .. ip, .. udp];
    }
}
