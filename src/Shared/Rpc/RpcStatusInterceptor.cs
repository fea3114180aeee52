using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Rpc;

/// <summary>Sends a handler's exception to the caller: a refusal as it is, anything else as an internal error.</summary>
internal sealed class RpcStatusInterceptor(TimeProvider time, ILogger log) : Interceptor
{
    /// <summary>A caller that ends its call makes the next read fail, and cancels the call a moment later.</summary>
    private static readonly TimeSpan CancelGrace = TimeSpan.FromSeconds(1);

    /// <summary>
    /// COR_E_IO: an exception that .NET code made itself, like the server's for a reset stream. Failures of the disk have the kernel's
    /// error there.
    /// </summary>
    private const int NoKernelError = unchecked((int)0x80131620);

    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            await continuation(requestStream, responseStream, context);
        }
        catch (RpcException refusal)
        {
            throw RpcErrors.ToGrpc(refusal);
        }
        // After a cancellation there is no caller to answer, and the cancellation caused the exception.
        catch (Exception failure) when (failure is not Grpc.Core.RpcException && !context.CancellationToken.IsCancellationRequested)
        {
            if (failure is IOException { HResult: NoKernelError } && await EndsAsync(context.CancellationToken))
                throw;
            log.HandlerFailed(failure, context.Method);
            throw RpcErrors.ToGrpc(new(RpcStatus.Internal, $"the handler failed: {failure.Message}"));
        }
    }

    private async Task<bool> EndsAsync(CancellationToken call)
    {
        await Task.Delay(CancelGrace, time, call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.IsCancellationRequested;
    }
}
