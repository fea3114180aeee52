using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Network;
using Orchestrator.Shim.Dns;
using Orchestrator.Shim.Ports;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class SandboxResolverTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task A_question_that_cannot_be_answered_costs_that_question_alone()
    {
        var log = new RecordingLogger<SandboxResolver>();
        var index = new NameIndex(new DnsTable([new("net", [new("web", [IPAddress.Parse("10.0.0.7")])])]));
        var failures = 0;
        using var host = new HostSockets(null);
        using var containers = new ContainerSockets();
        var (datagrams, streams) = (new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp),
            new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        datagrams.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        streams.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        streams.Listen();
        var listen = new DnsListen { SandboxId = "web", NetnsPath = "", Port = 0, Networks = ["net"] };
        await using var resolver = new SandboxResolver(
            listen, new(0, datagrams, streams), () =>
                Interlocked.Increment(ref failures) <= 6 ? throw new InvalidTimeZoneException("injected") : index,
            new DnsForwarder(host, containers, new("/dev/null"), TimeProvider.System), new(TimeProvider.System, log));

        using var client = new UdpClient();
        client.Connect((IPEndPoint)datagrams.LocalEndPoint!);
        for (var i = 0; i < 3; i++)
            await client.SendAsync(Question());
        for (var i = 0; i < 3; i++)
        {
            using var tcpClient = new TcpClient();
            await tcpClient.ConnectAsync((IPEndPoint)streams.LocalEndPoint!);
            await tcpClient.GetStream().WriteAsync((byte[])[0, (byte)Question().Length, .. Question()]);
            Assert.Equal(0, await tcpClient.GetStream().ReadAsync(new byte[1]).AsTask().WaitAsync(Timeout)); // closed without an answer
        }

        await client.SendAsync(Question());
        var response = (await client.ReceiveAsync().WaitAsync(Timeout)).Buffer;
        Assert.Equal([10, 0, 0, 7], response[^4..]);
        Assert.Contains("names of sandbox web: answering a datagram failed; other work goes on: injected", log.Lines);
    }

    /// <summary>The address of <c>web</c>, as RFC 1035 section 4.1 writes it.</summary>
    private static byte[] Question() => [0, 9, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, .. "web"u8, 0, 0, 1, 0, 1];
}
