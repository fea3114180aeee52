using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>This part copies the bytes of another protocol, such as WebSocket, after the task has switched to it.</summary>
internal sealed partial class ForwardAttempt
{
    private bool IsRequestedUpgrade() => call.Request.Upgrade is { } requested && channel is Http1Connection { Upgrade: { } chosen }
        && HopByHop.Lists(requested, chosen);

    /// <summary>The tunnel ends with the task's direction. The client may end its own earlier, as after the input of a command.</summary>
    private async ValueTask TunnelAsync()
    {
        var task = (Http1Connection)channel;
        await uploading.WaitAsync(options.ConnectTimeout, exchange.Clock.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (IsUploadOpen)
        {
            Interrupt(new(FailureKind.Client, 400, "the task switched protocols before the request's body was complete"));
            return;
        }

        task.BeginTunnel();
        call.BeginResponse(exchange);
        var client = await AcceptAsync(task.Upgrade!);
        var sending = CopyToTaskAsync(client.Input, task);
        try
        {
            while (await task.ReceiveAsync() is { IsEmpty: false } part)
            {
                Touch();
                exchange.SentBytes += part.Length;
                await FlushToClientAsync(WriteAsync(client.Output, part));
            }
        }
        catch (Exception failure) when (TaskChannel.IsFailure(failure))
        {
            // Either side may end a tunnel abruptly. An interruption has its own reason.
        }
        finally
        {
            EndTunnel();
            task.Abort();
            client.Input.CancelPendingRead();
            await sending;
        }
    }

    /// <summary>A client that leaves is the usual end of a tunnel, and no failure.</summary>
    private void EndTunnel()
    {
        lock (guard)
            (isOver, interruption) = (true, ReferenceEquals(interruption, ForwardFailure.ClientLeft) ? null : interruption);
        isUploadStopped = true;
    }

    /// <summary>A client of HTTP/2 gets 200, and goes on in its stream (RFC 8441).</summary>
    private async Task<IDuplexPipe> AcceptAsync(string protocol)
    {
        var response = exchange.Http.Response;
        if (exchange.Connection.Http1 is { } transport)
        {
            (response.Headers.Connection, response.Headers.Upgrade) = ("Upgrade", protocol);
            transport.BeginTunnel();
            await response.BodyWriter.FlushAsync(CancellationToken.None);
            return transport;
        }

        response.StatusCode = StatusCodes.Status200OK;
        response.Headers.SecWebSocketAccept = default;
        var stream = await exchange.Http.Features.GetRequiredFeature<IHttpExtendedConnectFeature>().AcceptAsync();
        return new StreamPipes(PipeReader.Create(stream), PipeWriter.Create(stream));
    }

    private static async ValueTask<bool> WriteAsync(PipeWriter client, ReadOnlyMemory<byte> part)
    {
        try
        {
            return !(await client.WriteAsync(part, CancellationToken.None)).IsCompleted;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task CopyToTaskAsync(PipeReader client, Http1Connection task)
    {
        try
        {
            for (var isComplete = false; !isComplete && !isUploadStopped;)
            {
                var read = await client.ReadAsync(CancellationToken.None);
                task.Write(read.Buffer);
                isComplete = read.IsCompleted;
                client.AdvanceTo(read.Buffer.End);
                Touch();
                await task.FlushAsync();
            }

            task.ShutDownSending();
        }
        catch (Exception failure) when (TaskChannel.IsFailure(failure))
        {
            Interrupt(ForwardFailure.ClientLeft);
        }
    }

    private sealed record StreamPipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
