using System.Net.Sockets;
using System.Text;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shim;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class ShimServerTests
{
    /// <summary>Throws what it is asked to.</summary>
    private sealed class ThrowingService : IShimService
    {
        public string Name => "thrower";

        public async Task HandleAsync(
            string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop)
        {
            await reply(request);
            if (operation == "throw")
                throw new InvalidTimeZoneException(Encoding.UTF8.GetString(request.Span));
        }
    }

    [Fact]
    public async Task A_failed_operation_is_answered_and_a_connection_that_sends_garbage_ends_alone()
    {
        var path = Path.Combine(Path.GetTempPath(), $"orch-shim-{Guid.NewGuid():n}");
        var log = new RecordingLogger<ShimServer>();
        using var stop = new CancellationTokenSource();
        var listening = new TaskCompletionSource();
        var serving = new ShimServer(path, [new ThrowingService()], TimeProvider.System, log).RunAsync(listening.SetResult, stop.Token);
        await listening.Task;
        await using (var connection = await ShimConnection.ConnectAsync(path, stop.Token))
        {
            var failure = await Assert.ThrowsAsync<ShimException>(
                () => connection.CallAsync("thrower", "throw", "no such zone"u8.ToArray(), stop.Token));
            Assert.Equal("no such zone", failure.Message);
            Assert.Equal("The shim does not know the service 'nobody'.",
                (await Assert.ThrowsAsync<ShimException>(() => connection.CallAsync("nobody", "x", default, stop.Token))).Message);

            foreach (var garbage in new[] { new byte[64], Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\n\r\n"), Twice(7) })
            {
                using var other = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await other.ConnectAsync(new UnixDomainSocketEndPoint(path), stop.Token);
                await other.SendAsync(garbage, stop.Token);
                other.Shutdown(SocketShutdown.Send);
                await EndAsync(other);
            }

            Assert.Equal(
                "well", Encoding.UTF8.GetString((await connection.CallAsync("thrower", "echo", "well"u8.ToArray(), stop.Token)).Span));
        }

        await stop.CancelAsync();
        await serving.WaitAsync(TestTimeout.Default);
        Assert.False(File.Exists(path));
    }

    /// <summary>Waits until the server has closed the connection; it may have left something unread.</summary>
    private static async Task EndAsync(Socket connection)
    {
        try
        {
            while (await connection.ReceiveAsync(new byte[4096]).WaitAsync(TestTimeout.Default) > 0)
            {
                // a reply
            }
        }
        catch (SocketException reset) when (reset.SocketErrorCode == SocketError.ConnectionReset)
        {
            // closed all the same
        }
    }

    /// <summary>Two requests with one number, the first of which is unreadable.</summary>
    private static byte[] Twice(uint id) =>
        [.. ShimFrame.Encode(FrameKind.Call, id, [0xff, 0xff]), .. ShimFrame.EncodeCall(id, "thrower", "echo", "x"u8, 0)];
}
