using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Worker.Engine.Api.Streams;

namespace Orchestrator.Tests.Unit.Worker.Engine.Api.Streams;

/// <summary>A client that reads the response's head through a buffer, and what follows directly from the socket.</summary>
public sealed class ResponseHeadTests : IDisposable
{
    private static readonly CancellationToken None = CancellationToken.None;
    private readonly string path = Path.Combine(Path.GetTempPath(), $"orch-head-{Guid.NewGuid():N}.sock");
    private readonly Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Pipe unused = new();

    public void Dispose()
    {
        listener.Dispose();
        client.Dispose();
        File.Delete(path);
    }

    private async Task<HijackedConnection> ConnectAsync()
    {
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        await client.ConnectAsync(new UnixDomainSocketEndPoint(path), None);
        return new(unused.Reader, unused.Writer, None, await listener.AcceptAsync(None));
    }

    [Fact]
    public async Task Output_waits_until_the_client_has_read_the_head()
    {
        var connection = await ConnectAsync();
        await connection.SendHeadAsync("head"u8.ToArray());
        var wait = ResponseHead.WaitUntilReadAsync(connection, TimeProvider.System);
        Assert.False(wait.IsCompleted);
        var buffer = new byte[64];
        Assert.Equal("head", Encoding.ASCII.GetString(buffer, 0, await client.ReceiveAsync(buffer, None)));
        await wait;
        connection.Socket!.Dispose();
    }

    [Fact]
    public async Task A_client_that_does_not_read_gets_the_output_after_a_second()
    {
        var connection = await ConnectAsync();
        await connection.SendHeadAsync("head"u8.ToArray());
        await ResponseHead.WaitUntilReadAsync(connection, new FakeTimeProvider { AutoAdvanceAmount = ResponseHead.ReadTimeout });
        Assert.Equal(4, client.Available);
        connection.Socket!.Dispose();
    }
}
