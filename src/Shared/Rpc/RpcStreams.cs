using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Grpc.Core;

namespace Orchestrator.Shared.Rpc;

/// <summary>Connects a caller's sequences of requests and responses to the gRPC package's streams.</summary>
internal static class RpcStreams
{
    /// <summary>
    /// Starts the call when the caller asks for the first response, and returns the responses until the call ends or the caller stops
    /// reading.
    /// </summary>
    internal static async IAsyncEnumerable<TResponse> ReadAsync<TResponse>(
        Func<CancellationTokenSource, (IDisposable Call, IAsyncStreamReader<object> Responses, Task<Exception?> Sending)> begin,
        CancellationToken stop,
        [EnumeratorCancellation] CancellationToken also = default)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, also);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(both.Token);
        var (call, responses, sending) = begin(over);
        using (call)
        {
            try
            {
                while (true)
                {
                    bool any;
                    try
                    {
                        any = await responses.MoveNext(CancellationToken.None); // the call has its token
                    }
                    catch (Grpc.Core.RpcException ended)
                    {
                        throw await GetFailureAsync(ended, sending, over, both.Token);
                    }

                    if (!any)
                        yield break;
                    yield return (TResponse)responses.Current;
                }
            }
            finally
            {
                await over.CancelAsync();
                await sending;
            }
        }
    }

    /// <summary>
    /// Sends requests as the caller's sequence yields them. Returns the exception that the sequence threw, which ends the call, or null.
    /// </summary>
    internal static async Task<Exception?> SendAsync<TRequest>(
        IAsyncEnumerable<TRequest> requests, IClientStreamWriter<object> stream, CancellationTokenSource over)
    {
        try
        {
            await foreach (var request in requests.WithCancellation(over.Token))
            {
                try
                {
                    await stream.WriteAsync(request!);
                }
                catch (Exception ended) when (ended is Grpc.Core.RpcException or OperationCanceledException or IOException
                    or HttpRequestException)
                {
                    return null; // the call has ended; reading its responses gives the reason
                }
            }

            await stream.CompleteAsync();
            return null;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception failure)
        {
            await over.CancelAsync();
            return failure;
        }
    }

    /// <summary>The exception for the caller: its own cancellation, its own sequence's failure, or how the call ended.</summary>
    internal static async Task<Exception> GetFailureAsync(
        Grpc.Core.RpcException ended, Task<Exception?> sending, CancellationTokenSource over, CancellationToken stop)
    {
        await over.CancelAsync();
        var ours = await sending;
        stop.ThrowIfCancellationRequested();
        if (ours is not null)
            ExceptionDispatchInfo.Throw(ours);
        return RpcErrors.FromGrpc(ended);
    }
}
