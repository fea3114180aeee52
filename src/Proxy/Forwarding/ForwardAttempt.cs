using System.Runtime.CompilerServices;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// Sends a request on one channel, and passes the response to the client. The upload runs beside the download. The attempt knows whom it is
/// waiting for, so a silence is blamed on the right side. This part has the response.
/// </summary>
/// <param name="silence">The limit for this request; <see cref="TimeSpan.MaxValue"/>: none.</param>
internal sealed partial class ForwardAttempt(
    Exchange exchange, ServiceCall call, TaskChannel channel, TimeSpan silence, ProxyOptions options)
{
    private const int MaxUnflushedBytes = 32 << 10;

    /// <summary>The body of an authentication server that admits a request is read up to this size, to keep the connection.</summary>
    private const int MaxDiscardedBytes = 64 << 10;

    /// <summary>
    /// Many servers give up on a client that has not read for some time. After such a pause, their close is not their fault.
    /// </summary>
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(8);

    private readonly Lock guard = new();
    private TimeSpan silence = silence;
    private ForwardFailure? interruption;
    private bool isOver;
    private bool hasClientPaused;
    private volatile bool hasHead;
    private volatile bool isWritingToClient;

    /// <summary>The status of the task's response; zero if it has sent none.</summary>
    internal int Status { get; private set; }

    /// <summary>Releases the channel. Returns the failure; the client may have a part of the response then.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<ForwardFailure?> RunAsync()
    {
        var http = exchange.Http;
        channel.Timer.Restart(silence);
        channel.OnSilence = Expire;
        var leaving = http.RequestAborted.UnsafeRegister(static own => ((ForwardAttempt)own!).Interrupt(ForwardFailure.ClientLeft), this);
        try
        {
            channel.Begin(call.Request);
            await BeginUploadAsync();
            int status;
            while ((status = await channel.ReadHeadAsync(http.Response)) is < 200 and not 101)
                ReadInformational(status);
            if (status == 101 && !IsRequestedUpgrade())
                return new(FailureKind.Broken, 502, "the task switched to a protocol that the client has not asked for");
            if (status is >= 200 and < 300 && call.Request.Upgrade is not null && exchange.IsWebSocketConnect)
                return new(FailureKind.Broken, 502, "the task responded without opening the WebSocket") { IsExcused = true };
            (Status, hasHead) = (status, true);
            DecideUpload(isWanted: status < 300);
            call.Target!.Health.ReportHeaders();
            call.Balancer.ReportResponse();
            await (status == 101 ? TunnelAsync() : call.Admit?.Invoke(http.Response) == true ? DiscardAsync() : DownloadAsync());
            return interruption;
        }
        catch (Exception failure) when (TaskChannel.IsFailure(failure))
        {
            return interruption ?? Describe(failure);
        }
        finally
        {
            leaving.Unregister();
            EndInterruptions();
            await EndUploadAsync();
            channel.Release();
        }
    }

    private ForwardFailure Describe(Exception cause) =>
        hasHead && hasClientPaused ? new(FailureKind.Client, 502, "the task ended its response after the client had paused")
        : hasHead ? new(FailureKind.Broken, 502, "the task broke off its response") { IsExcused = IsUploadOpen }
        : ForwardFailure.BeforeResponse(cause) is var failure && failure is { Kind: FailureKind.Dropped, Status: 502 } && IsUploadOpen
            ? failure with { Reason = "the task closed the connection during the upload, without a response", IsExcused = true }
        : failure;

    /// <summary>Visitors give up on a task that hangs long before the route's timeout.</summary>
    private ForwardFailure DescribeAbort() => !hasHead && call.Body?.IsComplete != false && exchange.Clock.Now - exchange.Began >= LongWait
        ? exchange.DescribeAbort() with { HasWaitedInVain = true }
        : exchange.DescribeAbort();

    private void ReadInformational(int status)
    {
        Touch();
        if (status == 100)
            DecideUpload(isWanted: true);
        else
            exchange.Error ??= "the proxy cannot pass on informational responses, such as 103";
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask DownloadAsync()
    {
        var headers = exchange.Http.Response.Headers;
        if (headers.ContentType.ToString().StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase)
            && silence < options.StreamTimeout)
            silence = options.StreamTimeout;
        Touch();
        call.BeginResponse(exchange);
        using var writer = exchange.Writer.Begin(channel.HasBody);

        // The client of a stream waits for the head. But a gRPC response that has its status there must end with it.
        var holdsHead = headers.ContentLength is not null || headers.GrpcStatus.Count > 0;
        while (channel.HasBody)
        {
            var receiving = channel.ReceiveAsync();
            if (writer.Unflushed >= MaxUnflushedBytes || (!receiving.IsCompleted && (writer.Unflushed > 0 || !holdsHead)))
                await FlushToClientAsync(writer.FlushAsync(endsBlock: !receiving.IsCompleted));
            if (await receiving is not { IsEmpty: false } part)
                break;
            Touch();
            await writer.WriteAsync(part);
        }

        await FlushToClientAsync(writer.EndAsync(channel.Trailers));
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask DiscardAsync()
    {
        for (var count = 0; channel.HasBody && count < MaxDiscardedBytes && await channel.ReceiveAsync() is { IsEmpty: false } part;)
            count += part.Length;
    }

    /// <summary>It never throws, so that no read of the channel is left behind. An interruption makes that read fail.</summary>
    private ValueTask FlushToClientAsync(ValueTask<bool> flushing)
    {
        if (!flushing.IsCompletedSuccessfully)
            return WaitForClientAsync(flushing);
        if (!flushing.Result)
            Interrupt(ForwardFailure.ClientLeft);
        return default;
    }

    private async ValueTask WaitForClientAsync(ValueTask<bool> flushing)
    {
        var began = exchange.Clock.Now;
        isWritingToClient = true;
        Touch();
        var isOpen = await flushing;
        isWritingToClient = false;
        hasClientPaused |= exchange.Clock.Now - began >= LongPause;
        Touch();
        if (!isOpen)
            Interrupt(ForwardFailure.ClientLeft);
    }

    private void Touch() => channel.Timer.Restart(isWritingToClient ? options.StreamTimeout : silence);

    private void Expire() => Interrupt(
        isWritingToClient ? new(FailureKind.Client, 408, "the client has not read the response for too long")
        : Status == 101 ? new(FailureKind.Client, 408, "the upgraded connection was silent for longer than the route's timeout")
        : isReadingFromClient ? new(FailureKind.Client, 408, "the client's upload was silent for longer than the route's timeout")
        : hasHead ? new(FailureKind.Broken, 504, "the task stalled within its response")
        : new(FailureKind.Broken, 504, IsUploadOpen ? "the task did not read the request in time" : "the task did not respond in time"));

    private void EndInterruptions()
    {
        lock (guard)
            isOver = true;
    }

    /// <summary>Any thread may call it. The first reason counts.</summary>
    private void Interrupt(ForwardFailure reason)
    {
        lock (guard)
        {
            if (isOver || interruption is not null)
                return;
            interruption = ReferenceEquals(reason, ForwardFailure.ClientLeft) ? DescribeAbort() : reason;
            channel.Abort();
            if (isWritingToClient)
                exchange.Http.Abort();
        }
    }
}
