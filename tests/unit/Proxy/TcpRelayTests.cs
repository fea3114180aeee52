using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>The bytes of a TCP route's connection, and the ways in which it ends.</summary>
public sealed class TcpRelayTests
{
    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task Megabytes_pass_unchanged_in_both_directions_at_once(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var (client, task) = await scene.ConnectAsync();
        var (sent, echo) = (RandomNumberGenerator.GetBytes(20_000_003), new byte[20_000_003]);
        await using var stream = new NetworkStream(task);
        var echoing = stream.CopyToAsync(stream, scene.Proxy.Deadline);
        await Task.WhenAll(
            client.WriteAsync(sent, scene.Proxy.Deadline).AsTask(), client.ReadExactlyAsync(echo, scene.Proxy.Deadline).AsTask());
        await client.ShutdownAsync();
        await echoing;
        Assert.True(sent.AsSpan().SequenceEqual(echo));
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_client_that_has_ended_its_input_still_gets_the_output(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        await using var plain = await scene.Proxy.ConnectAsync(scene.Port);
        await using var client = await HandshakeAsync(scene, plain);
        var task = await scene.AcceptAsync();
        await client.ShutdownAsync();
        plain.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await task.ReceiveAsync(new byte[1], scene.Proxy.Deadline));

        await task.SendAsync("result"u8.ToArray(), scene.Proxy.Deadline);
        task.Close();
        using var reader = new StreamReader(client);
        Assert.Equal("result", await reader.ReadToEndAsync(scene.Proxy.Deadline));
        Assert.Null(Assert.Single(await scene.Proxy.LogAsync(1)).Error);
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_task_that_has_ended_its_output_still_gets_the_input(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var (client, task) = await scene.ConnectAsync();
        task.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await client.ReadAsync(new byte[1], scene.Proxy.Deadline));
        await client.WriteAsync("late"u8.ToArray(), scene.Proxy.Deadline);
        Assert.Equal("late", await scene.Proxy.ReadUntilAsync(task, "late"));
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_client_that_stays_silent_after_its_tasks_end_is_closed(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port, o => o with { HalfCloseTimeout = TimeSpan.FromMilliseconds(20) });
        (await scene.ConnectAsync()).Task.Close();
        await scene.Proxy.UntilAsync(async () => (await scene.Proxy.StatusAsync()).Connections == 0);
        Assert.Equal(0, await scene.Proxy.InFlightAsync(scene.Broker.Backend));
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_reset_of_either_side_closes_the_other(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var (first, firstTask) = await scene.ConnectAsync();
        await scene.TalkAsync((first, firstTask));
        firstTask.Close(0);
        Assert.Equal("", await scene.ReadToEndAsync(first));

        await using var plain = await scene.Proxy.ConnectAsync(scene.Port);
        await using var second = await HandshakeAsync(scene, plain);
        await scene.TalkAsync((second, await scene.AcceptAsync()));
        plain.Socket.Close(0);
        await scene.Proxy.UntilAsync(async () => (await scene.Proxy.StatusAsync()).Connections == 0);
    }

    [Theory]
    [InlineData(TcpPort.Own)]
    [InlineData(TcpPort.Https)]
    public async Task A_task_cannot_send_for_ever_to_a_client_that_has_closed(TcpPort port)
    {
        await using var scene = await TcpScene.StartAsync(port);
        var (client, task) = await scene.ConnectAsync();
        await scene.TalkAsync((client, task));
        await client.DisposeAsync();
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            while (true)
                await task.SendAsync(new byte[1000], scene.Proxy.Deadline);
        });
    }

    [Fact]
    public async Task No_timeout_of_requests_ends_an_idle_connection()
    {
        var brief = TimeSpan.FromMilliseconds(10);
        await using var scene = await TcpScene.StartAsync(
            change: o => o with { IdleTimeout = brief, StreamTimeout = brief, HalfCloseTimeout = brief });
        var connection = await scene.ConnectAsync();
        await Task.Delay(30 * brief, TimeProvider.System, scene.Proxy.Deadline);
        await scene.TalkAsync(connection);
    }

    [Fact]
    public async Task A_load_balancers_header_names_the_client_also_if_it_arrives_in_pieces()
    {
        await using var scene = await TcpScene.StartAsync();
        await scene.Proxy.ApplyAsync(new() { Config = scene.Proxy.Config with { ProxyProtocolFrom = ["127.0.0.1"] } });
        await scene.ServeAsync("broker", scene.Route with { Allow = ["192.0.2.7"] }, scene.Broker.Backend);
        Assert.Equal("", await scene.ReadToEndAsync(await scene.HandshakeAsync(first: Header("192.0.2.8"))));

        await using var plain = await scene.Proxy.ConnectAsync(scene.Port);
        await plain.WriteAsync(Header("192.0.2.7").AsMemory(0, 9), scene.Proxy.Deadline);
        await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, scene.Proxy.Deadline);
        await plain.WriteAsync(Header("192.0.2.7").AsMemory(9), scene.Proxy.Deadline);
        await using var client = await HandshakeAsync(scene, plain);
        await scene.TalkAsync((client, await scene.AcceptAsync()));

        static byte[] Header(string client) => Encoding.ASCII.GetBytes($"PROXY TCP4 {client} 192.0.2.1 40000 8883\r\n");
    }

    /// <summary>It offers a protocol that HTTP's handshake would refuse.</summary>
    private static async Task<SslStream> HandshakeAsync(TcpScene scene, NetworkStream plain)
    {
        var (tls, settings) = (new SslStream(plain), scene.Proxy.Handler().SslOptions);
        (settings.TargetHost, settings.ApplicationProtocols) = (TcpScene.Host, [new("mqtt")]);
        await tls.AuthenticateAsClientAsync(settings, scene.Proxy.Deadline);
        return tls;
    }
}
