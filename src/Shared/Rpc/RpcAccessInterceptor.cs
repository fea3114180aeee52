using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Rpc;

/// <summary>Checks every call against its method's rule: before any of it is read, and again at each message in either direction.</summary>
/// <param name="ruleOf">Returns the rule for a path.</param>
/// <param name="callerOf">Returns the caller's identity.</param>
internal sealed class RpcAccessInterceptor(Func<string, RpcAccessRule> ruleOf, Func<HttpContext, PeerIdentity?> callerOf) : Interceptor
{
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        var http = context.GetHttpContext();
        var peer = http.Features.Get<IPeerFeature>();
        var rule = ruleOf(context.Method);
        rule.Enter(context.Method, peer, callerOf(http));
        return continuation(
            new Requests<TRequest>(requestStream, rule, peer), new Responses<TResponse>(responseStream, rule, peer), context);
    }

    private sealed class Requests<T>(IAsyncStreamReader<T> stream, RpcAccessRule rule, IPeerFeature? peer) : IAsyncStreamReader<T>
    {
        public T Current
        {
            get
            {
                rule.Recheck(peer);
                return stream.Current;
            }
        }

        public Task<bool> MoveNext(CancellationToken cancellationToken) => stream.MoveNext(cancellationToken);
    }

    private sealed class Responses<T>(IServerStreamWriter<T> stream, RpcAccessRule rule, IPeerFeature? peer) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions
        {
            get => stream.WriteOptions;
            set => stream.WriteOptions = value;
        }

        public Task WriteAsync(T message)
        {
            rule.Recheck(peer);
            return stream.WriteAsync(message);
        }
    }
}
