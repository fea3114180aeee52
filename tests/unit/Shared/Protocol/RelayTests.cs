using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

/// <summary>Two channels on a connection over loopback, as a client and a node have them.</summary>
public sealed class RelayTests : IAsyncDisposable
{
    private readonly List<IDisposable> opened = [];
    private readonly NetworkStream clientStream;
    private readonly RelayChannel client, node;

    public RelayTests()
    {
        var (near, far) = Connect();
        clientStream = new(near, ownsSocket: true);
        (client, node) = (new(clientStream), new(new NetworkStream(far)));
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_signal_and_the_clients_end_arrive_while_the_program_reads_no_input()
    {
        using var input = new MemoryStream(new byte[16 * RelayChannel.WindowBytes]);
        var sending = client.SendAllAsync(input, RelayFrameKind.Data, Stop);
        await client.SendAsync(RelayFrameKind.Signal, 15);

        Assert.Equal(15, (await node.Controls.ReadAsync(Stop)).Number);
        await clientStream.DisposeAsync();
        await node.Controls.Completion.WaitAsync(Stop);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
        Assert.InRange(input.Position, 0, 2 * RelayChannel.WindowBytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Either_program_may_end_its_data_first_and_still_gets_all_of_the_others(bool serverEndsFirst)
    {
        var ((user, accepted), (connected, server)) = (Connect(), Connect());
        var relays = Task.WhenAll(new SocketRelay(accepted, client).RunAsync(Stop), new SocketRelay(connected, node).RunAsync(Stop));
        await using var first = new NetworkStream(serverEndsFirst ? server : user);
        await using var second = new NetworkStream(serverEndsFirst ? user : server);

        await TransferAsync(first, second);
        await TransferAsync(second, first);
        Assert.All(await relays, Assert.True);
    }

    [Fact]
    public async Task A_lost_node_resets_the_connection_so_that_a_part_does_not_pass_for_all()
    {
        var (user, accepted) = Connect();
        var relay = new SocketRelay(accepted, node).RunAsync(Stop);
        await clientStream.DisposeAsync();

        Assert.False(await relay);
        accepted.Dispose();
        await Assert.ThrowsAsync<SocketException>(async () => await user.ReceiveAsync(new byte[1], Stop));
    }

    [Fact]
    public async Task A_peer_that_ignores_its_credit_is_disconnected()
    {
        byte[] frame = [(byte)RelayFrameKind.Data, 0x80, 0, .. new byte[0x8000]];
        for (var sent = 0; sent < 2 * RelayChannel.WindowBytes; sent += frame.Length)
            await clientStream.WriteAsync(frame, Stop);
        await node.Controls.Completion.WaitAsync(Stop);
        Assert.Equal(RelayFrameKind.Data, (await node.ReadAsync(Stop))?.Kind);
    }

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        await node.DisposeAsync();
        await clientStream.DisposeAsync();
        opened.ForEach(socket => socket.Dispose());
    }

    private static async Task TransferAsync(NetworkStream source, NetworkStream target)
    {
        var data = RandomNumberGenerator.GetBytes(5 * RelayChannel.WindowBytes);
        using var received = new MemoryStream();
        var reading = target.CopyToAsync(received, Stop);
        await source.WriteAsync(data, Stop);
        source.Socket.Shutdown(SocketShutdown.Send);
        await reading;
        Assert.Equal(SHA256.HashData(data), SHA256.HashData(received.ToArray()));
    }

    private (Socket Near, Socket Far) Connect()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        near.Connect(listener.LocalEndpoint);
        var far = listener.AcceptSocket();
        opened.AddRange(near, far);
        return (near, far);
    }
}
