using System.Security.Authentication;
using Grpc.Core;

namespace Orchestrator.Shared.Rpc;

/// <summary>Converts the gRPC packages' exceptions to ours and back.</summary>
internal static class RpcErrors
{
    /// <summary>For the client: the exception that the caller gets.</summary>
    internal static RpcException FromGrpc(Grpc.Core.RpcException ended)
    {
        var (status, detail) = ((RpcStatus)ended.StatusCode, ended.Status.Detail);
        switch (ended.Status.DebugException)
        {
            case null: // the server's response, or the client's deadline
                break;
            case RpcException unreadable:
                return unreadable;
            case OperationCanceledException:
                // Neither the caller nor the deadline cancelled the call: the connection broke, or could not be opened in time.
                (status, detail) = (RpcStatus.Unavailable, "the connection was lost");
                break;
            case var cause:
                // The expected server is not at this address, but may be at another one. <see cref="RpcStatus.Unauthenticated"/> is kept
                // for a server that rejects the caller. .NET reports a server that answers no keep-alive ping as PROTOCOL_ERROR.
                if (Causes(cause).Any(c => c is AuthenticationException or HttpProtocolException { ErrorCode: 1 }))
                    status = RpcStatus.Unavailable;
                detail = Causes(cause).Last().Message;
                break;
        }

        if (status == RpcStatus.DeadlineExceeded && detail.Length == 0)
            detail = "the deadline passed";
        return new(status, detail, ended) { Trailers = new(ended.Trailers) };
    }

    /// <summary>For the server: the exception that makes the gRPC package send this refusal.</summary>
    internal static Grpc.Core.RpcException ToGrpc(RpcException refusal) =>
        new(new Status((StatusCode)refusal.Status, refusal.Detail), refusal.Trailers.Entries);

    private static IEnumerable<Exception> Causes(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
            yield return cause;
    }
}
