using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Rpc;

/// <summary>Serves gRPC calls that arrive at Kestrel. All methods are mapped to their handlers before the first call.</summary>
public sealed class RpcServer
{
    private static readonly WriteOptions WithStatus = new(WriteFlags.BufferHint);

    private readonly TimeProvider time;
    private readonly Dictionary<string, RpcHandler> handlers = new(StringComparer.Ordinal);
    private readonly Lazy<RpcEndpoints> endpoints;

    public RpcServer(TimeProvider time, ILogger log)
    {
        this.time = time;
        endpoints = new(() => new(handlers, new(RuleOf, CallerOf), new(time, log)));
    }

    /// <summary>
    /// Returns the caller's identity for a connection without TLS: on the daemon's own socket this is the daemon itself. Null: unknown.
    /// </summary>
    public Func<PeerIdentity?> Local { get; init; } = () => null;

    /// <summary>
    /// Returns the reason, as a sentence, why the cluster's state refuses a peer with a valid certificate, or null to accept it. Called for
    /// every call from another node that is not open to anyone, and for every message of its streams.
    /// </summary>
    public Func<PeerIdentity, RpcAccess, string?> Gate { get; init; } = (_, _) => null;

    /// <summary>Every method by its path, and the callers that it allows.</summary>
    public IReadOnlyDictionary<string, RpcAccess> Methods => handlers.ToDictionary(m => m.Key, m => m.Value.Access, StringComparer.Ordinal);

    public RpcServer MapUnary<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, RpcAccess access, Func<TRequest, RpcServerCall, Task<TResponse>> handler) =>
        Map(method, access, RpcKind.Unary, async (requests, responses, call) =>
        {
            var response = await handler(await OneAsync<TRequest>(requests, call), call);
            responses.WriteOptions = WithStatus;
            await responses.WriteAsync(response!);
        });

    public RpcServer MapServerStreaming<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, RpcAccess access, Func<TRequest, RpcServerCall, IAsyncEnumerable<TResponse>> handler) =>
        Map(method, access, RpcKind.ServerStreaming, async (requests, responses, call) =>
            await WriteAsync(handler(await OneAsync<TRequest>(requests, call), call), responses, call));

    public RpcServer MapClientStreaming<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, RpcAccess access,
        Func<IAsyncEnumerable<TRequest>, RpcServerCall, Task<TResponse>> handler) =>
        Map(method, access, RpcKind.ClientStreaming, async (requests, responses, call) =>
        {
            var response = await handler(AllAsync<TRequest>(requests, call), call);
            responses.WriteOptions = WithStatus;
            await responses.WriteAsync(response!);
        });

    public RpcServer MapDuplex<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, RpcAccess access,
        Func<IAsyncEnumerable<TRequest>, RpcServerCall, IAsyncEnumerable<TResponse>> handler) =>
        Map(method, access, RpcKind.Duplex,
            (requests, responses, call) => WriteAsync(handler(AllAsync<TRequest>(requests, call), call), responses, call));

    /// <summary>Maps a service that gRPC's own tools generated.</summary>
    internal RpcServer MapGenerated(Action<ServiceBinderBase> bind, RpcAccess access)
    {
        bind(new RpcBinder(Add, access));
        return this;
    }

    /// <summary>Handles the request if it is a gRPC call, even of an unknown method. False leaves the request untouched.</summary>
    public async Task<bool> TryHandleAsync(HttpContext context)
    {
        var contentType = context.Request.ContentType;
        if (contentType is null || !contentType.StartsWith("application/grpc", StringComparison.Ordinal)
            || !HttpMethods.IsPost(context.Request.Method))
            return false;
        if (contentType.Length > "application/grpc".Length && contentType["application/grpc".Length] is not ('+' or ';'))
            return false; // application/grpc-web is another protocol
        await endpoints.Value.HandleAsync(context);
        return true;
    }

    /// <summary>Checks a call that is not gRPC against the same rule, on a port that accepts both.</summary>
    /// <exception cref="RpcException">The caller is refused; the detail is a sentence.</exception>
    public void Admit(HttpContext context, RpcAccess access) =>
        new RpcAccessRule(access, Gate, time).Enter(context.Request.Path, context.Features.Get<IPeerFeature>(), CallerOf(context));

    private static async Task<TRequest> OneAsync<TRequest>(IAsyncStreamReader<object> requests, RpcServerCall call) =>
        await requests.MoveNext(call.Stop)
        ? (TRequest)requests.Current
        : throw new RpcException(RpcStatus.InvalidArgument, "the call has no request message");

    private static async IAsyncEnumerable<TRequest> AllAsync<TRequest>(
        IAsyncStreamReader<object> requests, RpcServerCall call, [EnumeratorCancellation] CancellationToken also = default)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, also);
        while (await requests.MoveNext(both.Token))
            yield return (TRequest)requests.Current;
    }

    private static async Task WriteAsync<TResponse>(
        IAsyncEnumerable<TResponse> from, IServerStreamWriter<object> responses, RpcServerCall call)
    {
        await foreach (var response in from.WithCancellation(call.Stop))
            await responses.WriteAsync(response!);
    }

    private RpcServer Map<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, RpcAccess access, RpcKind kind,
        Func<IAsyncStreamReader<object>, IServerStreamWriter<object>, RpcServerCall, Task> run)
    {
        if (method.Kind != kind)
            throw new ArgumentException($"{method.Path} is {method.Kind}, not {kind}", nameof(method));
        Add(new(GrpcMethodAdapter.ForServer(method), access, method.MaxMessageBytes, (requests, responses, context) =>
            run(requests, responses, new(context, CallerOf(context.GetHttpContext())))));
        return this;
    }

    private void Add(RpcHandler mapped) => handlers.Add(mapped.Method.FullName, mapped);

    private PeerIdentity? CallerOf(HttpContext http) => http.Features.Get<IPeerFeature>() is { } peer ? peer.Identity : Local();

    private RpcAccessRule RuleOf(string path) => new(handlers[path].Access, Gate, time);
}
