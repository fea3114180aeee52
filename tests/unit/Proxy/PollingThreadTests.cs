using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class PollingThreadTests
{
    [Fact]
    public void Connections_that_take_turns_stay_on_their_thread() =>
        Assert.DoesNotContain(Enumerable.Range(0, 4 * PollingThread.MaxReadsInARow), turn => PollingThread.MustYield(1 + (turn % 2)));

    [Fact]
    public async Task A_client_that_always_has_more_bytes_gives_up_its_thread()
    {
        var pipe = new Pipe();
        await pipe.Writer.WriteAsync(new byte[1]);
        var input = new YieldingTransport(new Pipes(pipe.Reader, pipe.Writer)).Input;

        Assert.Equal(PollingThread.MaxReadsInARow, CountUntilYield(async () => input.AdvanceTo((await input.ReadAsync()).Buffer.Start)));
    }

    [Fact]
    public async Task A_task_that_always_has_more_bytes_gives_up_its_thread()
    {
        using var task = new RawTask().Listen();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, task.Backend.Port!.Value);
        using var accepted = await task.AcceptAsync("", CancellationToken.None);
        await accepted.SendAsync(new byte[2 * PollingThread.MaxReadsInARow]);
        Assert.True(socket.Poll(TestTimeout.Default, SelectMode.SelectRead));
        await using var stream = new BackendStream(socket, isPlainHttp1: true);

        Assert.Equal(PollingThread.MaxReadsInARow, CountUntilYield(() => stream.ReadAsync(new byte[1]).AsTask()));
    }

    /// <summary>A read that yields never completes here.</summary>
    private static int CountUntilYield(Func<Task> read)
    {
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new StalledContext());
        try
        {
            return Enumerable.Range(1, 2 * PollingThread.MaxReadsInARow).First(_ => !read().IsCompleted);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class StalledContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }
}
