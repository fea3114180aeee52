using System.IO.Pipelines;
using System.Net.WebSockets;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Shared.Http;

public sealed class WebSocketClientTests
{
    private readonly Pipe toServer = new();
    private readonly Pipe toClient = new(new(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
    private readonly FakeTimeProvider clock = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_write_that_is_cancelled_half_way_leaves_the_closing_handshake_intact()
    {
        using var client = WebSocket.CreateFromStream(new DuplexStream(new Ends(toClient.Reader, toServer.Writer)), new());
        var server = new WebSocketClient(new(toServer.Reader, toClient.Writer, Stop), clock);
        using var session = new CancellationTokenSource();
        var writing = server.Connection.Output.WriteAsync("last"u8.ToArray(), session.Token).AsTask();
        await session.CancelAsync();

        var closing = client.CloseAsync(WebSocketCloseStatus.NormalClosure, null, Stop);
        await writing;
        await server.DisposeAsync();
        await closing;

        Assert.Equal(WebSocketState.Closed, client.State);
    }

    [Fact]
    public async Task A_cancelled_write_to_a_client_that_does_not_read_ends_after_a_timeout()
    {
        await using var server = new WebSocketClient(new(toServer.Reader, toClient.Writer, Stop), clock);
        using var session = new CancellationTokenSource();
        var writing = server.Connection.Output.WriteAsync("last"u8.ToArray(), session.Token).AsTask();
        await session.CancelAsync();

        clock.Advance(TimeSpan.FromSeconds(5));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
