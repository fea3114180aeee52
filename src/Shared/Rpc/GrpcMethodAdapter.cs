using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Grpc.Core;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Rpc;

/// <summary>
/// Converts this project's methods to the gRPC packages' type. Messages are plain objects there, because the packages do not accept
/// structs, and so that the binary has their generic code once and not for each message type.
/// </summary>
internal static class GrpcMethodAdapter
{
    private static readonly ConditionalWeakTable<object, Method<object, object>> ClientMethods = [];

    /// <summary>
    /// For the client. A channel remembers every method object that it was given, so each method always has to be the same object.
    /// </summary>
    internal static Method<object, object> ForClient<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method) =>
        ClientMethods.GetValue(method,
            static key =>
                Create((RpcMethod<TRequest, TResponse>)key, KindOf(((RpcMethod<TRequest, TResponse>)key).Kind), RpcStatus.Internal));

    /// <summary>
    /// For the server. On the wire all kinds of calls look the same, and all are handled as duplex streams. Only then is the caller checked
    /// before any of its bytes are read, and one interceptor sees every message of every kind.
    /// </summary>
    internal static Method<object, object> ForServer<TRequest, TResponse>(RpcMethod<TRequest, TResponse> method) =>
        Create(method, MethodType.DuplexStreaming, RpcStatus.InvalidArgument);

    /// <param name="whenUnreadable">The status for bytes that cannot be read: on the server the caller's fault, on the client the
    /// server's.</param>
    private static Method<object, object> Create<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, MethodType type, RpcStatus whenUnreadable) =>
        new(type, method.Service, method.Name, Marshaller(method.Request, whenUnreadable), Marshaller(method.Response, whenUnreadable));

    private static MethodType KindOf(RpcKind kind) => kind switch
    {
        RpcKind.Unary => MethodType.Unary,
        RpcKind.ServerStreaming => MethodType.ServerStreaming,
        RpcKind.ClientStreaming => MethodType.ClientStreaming,
        _ => MethodType.DuplexStreaming,
    };

    private static Marshaller<object> Marshaller<T>(RpcCodec<T> codec, RpcStatus whenUnreadable) => new(
        (value, target) =>
        {
            // When the packages know a message's length, it goes to the connection's own buffers. Otherwise they grow new buffers for each
            // message, and keep them as long as the stream.
            using var message = new PooledBuffer();
            codec.Write((T)value, message);
            target.SetPayloadLength(message.Written.Length);
            target.GetBufferWriter().Write(message.Written);
            target.Complete();
        },
        source =>
        {
            try
            {
                return codec.Read(source.PayloadAsReadOnlySequence())!;
            }
            catch (Exception e) when (e is JsonException or FormatException)
            {
                throw new RpcException(whenUnreadable, $"the message cannot be read: {e.Message}", e);
            }
        });
}
