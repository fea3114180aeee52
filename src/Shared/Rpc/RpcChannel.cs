using System.Collections.Concurrent;
using System.Net.Security;
using Grpc.Core;
using Grpc.Net.Client;
using Orchestrator.Shared.Http;

namespace Orchestrator.Shared.Rpc;

/// <summary>The options of a channel's connection to its server.</summary>
public sealed record RpcChannelOptions
{
    public required RpcConnect Connect { get; init; }

    /// <summary>The name sent as :authority. With TLS, the server's certificate is checked against it.</summary>
    public string Authority { get; init; } = "localhost";

    /// <summary>TLS with the client's certificate and the check of the server's; null for cleartext.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>Used to calculate deadlines. It has to agree with the system's clock, which decides when a deadline has passed.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The idle time after which a connection with open calls is probed, and also the timeout of the probe.</summary>
    public TimeSpan KeepAlive { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The age from which a connection takes no new calls. It must be less than a fifth of the certificate's lifetime: nodes renew theirs
    /// before the last fifth, so no call begins on a connection whose certificate has expired. The default suits the shortest certificate.
    /// </summary>
    public TimeSpan MaxConnectionAge { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The connection cannot be opened a second time, so all calls use it as long as it lasts.</summary>
    public bool HasOneConnection { get; init; }
}

/// <summary>A client for one server. Makes many calls at once; connections are opened when needed and kept.</summary>
/// <remarks>
/// Calls throw <see cref="RpcException"/>, or <see cref="OperationCanceledException"/> when the caller's own token fires.
/// </remarks>
public sealed class RpcChannel : IDisposable
{
    private readonly RpcChannelOptions options;
    private readonly SocketsHttpHandler http;

    /// <summary>
    /// Indexed by the longest message that they accept: this project limits each method, the gRPC package each channel. All of them share
    /// the same connections.
    /// </summary>
    private readonly ConcurrentDictionary<int, CallInvoker> invokers = [];

    public RpcChannel(RpcChannelOptions options)
    {
        this.options = options;
        http = HttpHandlers.Over((_, stop) => options.Connect(stop));
        http.ConnectTimeout = options.ConnectTimeout;
        http.EnableMultipleHttp2Connections = !options.HasOneConnection;
        http.KeepAlivePingDelay = http.KeepAlivePingTimeout = options.KeepAlive;
        http.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        http.InitialHttp2StreamWindowSize = 1 << 20;
        http.PooledConnectionLifetime = options.HasOneConnection ? Timeout.InfiniteTimeSpan : options.MaxConnectionAge;
        http.PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan;
        if (options.Tls is { } tls)
            http.SslOptions = tls;
    }

    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, TRequest request, RpcCallOptions? call = null, CancellationToken stop = default)
    {
        Check(method, RpcKind.Unary);
        using var made = InvokerOf(method).AsyncUnaryCall(GrpcMethodAdapter.ForClient(method), null, Options(call, stop), request!);
        try
        {
            return (TResponse)await made.ResponseAsync;
        }
        catch (Grpc.Core.RpcException ended)
        {
            stop.ThrowIfCancellationRequested();
            throw RpcErrors.FromGrpc(ended);
        }
    }

    public async Task<TResponse> ClientStreamAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, IAsyncEnumerable<TRequest> requests, RpcCallOptions? call = null,
        CancellationToken stop = default)
    {
        Check(method, RpcKind.ClientStreaming);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var made = InvokerOf(method).AsyncClientStreamingCall(GrpcMethodAdapter.ForClient(method), null, Options(call, over.Token));
        var sending = RpcStreams.SendAsync(requests, made.RequestStream, over);
        try
        {
            return (TResponse)await made.ResponseAsync;
        }
        catch (Grpc.Core.RpcException ended)
        {
            throw await RpcStreams.GetFailureAsync(ended, sending, over, stop);
        }
        finally
        {
            await over.CancelAsync();
            await sending;
        }
    }

    public IAsyncEnumerable<TResponse> ServerStreamAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, TRequest request, RpcCallOptions? call = null, CancellationToken stop = default)
    {
        Check(method, RpcKind.ServerStreaming);
        return RpcStreams.ReadAsync<TResponse>(
            over =>
            {
                var made = InvokerOf(method)
                    .AsyncServerStreamingCall(GrpcMethodAdapter.ForClient(method), null, Options(call, over.Token), request!);
                return (made, made.ResponseStream, Task.FromResult<Exception?>(null));
            },
            stop);
    }

    /// <summary>
    /// Both sides stream. The requests are enumerated while the responses are. When the caller stops enumerating the responses, the call
    /// and the requests end.
    /// </summary>
    public IAsyncEnumerable<TResponse> DuplexAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, IAsyncEnumerable<TRequest> requests, RpcCallOptions? call = null,
        CancellationToken stop = default)
    {
        Check(method, RpcKind.Duplex);
        return RpcStreams.ReadAsync<TResponse>(
            over =>
            {
                var made = InvokerOf(method).AsyncDuplexStreamingCall(GrpcMethodAdapter.ForClient(method), null, Options(call, over.Token));
                return (made, made.ResponseStream, RpcStreams.SendAsync(requests, made.RequestStream, over));
            },
            stop);
    }

    /// <summary>Accepts no more calls. Those in progress continue.</summary>
    public void Dispose() => http.Dispose();

    private static void Check<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method, RpcKind kind)
    {
        if (method.Kind != kind)
            throw new ArgumentException($"{method.Path} is {method.Kind}, not {kind}", nameof(method));
    }

    private CallInvoker InvokerOf<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method) =>
        invokers.GetOrAdd(method.MaxMessageBytes, static (limit, channel) => channel.Open(limit), this);

    private CallInvoker Open(int maxMessageBytes) => GrpcChannel.ForAddress(
        (options.Tls is null ? "http://" : "https://") + options.Authority,
        new()
        {
            HttpHandler = http,
            MaxReceiveMessageSize = maxMessageBytes,
            CompressionProviders = [], // a few compressed bytes may unpack to more than the limit
        }).CreateCallInvoker();

    private CallOptions Options(RpcCallOptions? call, CancellationToken stop) => call is null
        ? new(cancellationToken: stop)
        : new(call.Metadata.Entries, call.Timeout is { } timeout ? options.Time.GetUtcNow().UtcDateTime + timeout : null, stop);
}
