using System.Net.Sockets;
using System.Text;
using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class BlockingHttpClientTests : IDisposable
{
    private readonly string path = Path.Combine(Path.GetTempPath(), $"orch-wire-{Guid.NewGuid():N}.sock");
    private readonly Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    public BlockingHttpClientTests()
    {
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
    }

    public void Dispose()
    {
        listener.Dispose();
        File.Delete(path);
    }

    [Fact]
    public async Task One_connection_serves_call_after_call()
    {
        var server = OnThread(() =>
        {
            using var connection = listener.Accept();
            Respond(connection, "a");
            Respond(connection, "b");
        });
        using var wire = new BlockingHttpClient(_ => SocketConnection.Unix(path));
        Assert.Equal("a", await Ask(wire));
        Assert.Equal("b", await Ask(wire));
        await server;
    }

    [Fact]
    public async Task A_connection_that_the_daemon_closed_meanwhile_is_reopened()
    {
        var closed = new TaskCompletionSource();
        var server = OnThread(() =>
        {
            using (var first = listener.Accept())
            {
                Respond(first, "a");
                first.Shutdown(SocketShutdown.Both); // a child that another test is just starting has a copy of the descriptor
            }

            closed.SetResult();
            using var second = listener.Accept();
            Respond(second, "b");
        });
        using var wire = new BlockingHttpClient(_ => SocketConnection.Unix(path));
        Assert.Equal("a", await Ask(wire));
        await closed.Task;
        Assert.Equal("b", await Ask(wire));
        await server;
    }

    [Fact]
    public async Task A_call_that_waits_for_its_response_can_be_cancelled()
    {
        using var stop = new CancellationTokenSource();
        var asked = new TaskCompletionSource();
        var server = OnThread(() =>
        {
            using var connection = listener.Accept();
            _ = connection.Receive(new byte[4096]);
            asked.SetResult();
            Assert.Equal(0, connection.Receive(new byte[4096])); // the client went away
        });
        using var wire = new BlockingHttpClient(_ => SocketConnection.Unix(path));
        var call = OnThread(() => wire.Send(HttpMethod.Get, "/wait", null, stop.Token));
        await asked.Task;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await server;
    }

    private static Task<string> Ask(BlockingHttpClient wire) =>
        OnThread(() => Encoding.UTF8.GetString(wire.Send(HttpMethod.Get, "/", null, TestContext.Current.CancellationToken).Body));

    private static void Respond(Socket connection, string body)
    {
        _ = connection.Receive(new byte[4096]);
        connection.Send(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
    }

    /// <summary>Blocking calls do not belong on the pool's threads.</summary>
    private static Task<T> OnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static Task OnThread(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
