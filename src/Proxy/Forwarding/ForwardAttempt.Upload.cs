using System.Runtime.CompilerServices;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>This part sends the request's body.</summary>
internal sealed partial class ForwardAttempt
{
    private Task uploading = Task.CompletedTask;
    private TaskCompletionSource<bool>? continuing;
    private volatile bool isReadingFromClient;
    private volatile bool isUploadStopped;
    private volatile bool isUploaded;

    private bool IsUploadOpen => call.Body is not null && !isUploaded;

    private ValueTask BeginUploadAsync()
    {
        if (call.Body is not { } body)
        {
            channel.TryAddEnd(trailers: null);
            return channel.FlushAsync();
        }

        // Kestrel sends the client its 100 Continue at the first read of the body.
        if (channel is Http1Connection && HopByHop.Is(call.Request.Headers.Expect.ToString(), "100-continue"))
            continuing = new(TaskCreationOptions.RunContinuationsAsynchronously);
        uploading = UploadAsync(body);
        return default;
    }

    private void DecideUpload(bool isWanted) => continuing?.TrySetResult(isWanted);

    /// <summary>A failed write ends only the upload: the task may have sent its response before it closed the connection.</summary>
    private async Task UploadAsync(RequestBody body)
    {
        try
        {
            if (continuing is not null && !await WaitForContinueAsync(continuing.Task))
                return;
            for (var isFirst = true; await TryCopyAsync(body, isFirst); isFirst = false)
            {
                if (body.IsComplete && !channel.TryAddEnd(RequestHeaders.FindTrailers(exchange)))
                    exchange.Error ??= "the proxy cannot pass on this request's trailers";
                await channel.FlushAsync();
                Touch();
                if (body.IsComplete)
                {
                    isUploaded = true;
                    return;
                }
            }
        }
        catch (Exception failure) when (TaskChannel.IsFailure(failure))
        {
            // The read of the response finds the response, or the same failure.
        }
    }

    private async Task<bool> WaitForContinueAsync(Task<bool> decision)
    {
        await channel.FlushAsync();
        await ((Task)decision.WaitAsync(options.ContinueTimeout, exchange.Clock.Time))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !decision.IsCompleted || await decision;
    }

    /// <summary>False if the upload is over.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> TryCopyAsync(RequestBody body, bool isFirst)
    {
        try
        {
            isReadingFromClient = true;
            if (isUploadStopped)
                return false;
            if (isFirst)
                body.CopyStart(channel);
            else
                await body.CopyNextAsync(channel);
            return !isUploadStopped;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            Interrupt(exchange.Http.RequestAborted.IsCancellationRequested ? ForwardFailure.ClientLeft : ForwardFailure.InUpload(failure));
            return false;
        }
        finally
        {
            isReadingFromClient = false;
        }
    }

    /// <summary>Kestrel reads the rest of the body for some seconds, so that the client gets the response before a reset.</summary>
    private Task EndUploadAsync()
    {
        if (uploading.IsCompleted)
            return uploading;
        isUploadStopped = true;
        DecideUpload(isWanted: false);
        channel.Abort();
        if (!call.Body!.IsComplete)
            call.Body.CancelRead();
        return uploading;
    }
}
