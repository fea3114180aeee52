using Grpc.Core;

namespace Orchestrator.Shared.Rpc;

/// <summary>Adds a service that gRPC's own tools generated. Its methods take single requests, and all have the same access rule.</summary>
internal sealed class RpcBinder(Action<RpcHandler> add, RpcAccess access) : ServiceBinderBase
{
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        Add(method, async (request, responses, context) => await responses.WriteAsync(await handler!(request, context)));

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, (request, responses, context) => handler!(request, responses, context));

    private void Add<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Func<TRequest, IServerStreamWriter<object>, ServerCallContext, Task> run)
        where TRequest : class
        where TResponse : class =>
        add(new(
            new(MethodType.DuplexStreaming, method.ServiceName, method.Name, Plain(method.RequestMarshaller),
                Plain(method.ResponseMarshaller)),
            access,
            MaxMessageBytes: 4 << 20,
            async (requests, responses, context) => await run(
                await requests.MoveNext(context.CancellationToken)
                    ? (TRequest)requests.Current
                    : throw new RpcException(RpcStatus.InvalidArgument, "the call has no request message"),
                responses,
                context)));

    private static Marshaller<object> Plain<T>(Marshaller<T> marshaller) => new(
        (value, target) => marshaller.ContextualSerializer((T)value, target), source => marshaller.ContextualDeserializer(source)!);
}
