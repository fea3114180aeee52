using Google.Protobuf;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>Describes a method of BuildKit's services.</summary>
internal static class ProtoMethod
{
    /// <summary>The limit of BuildKit's own programs.</summary>
    private const int MaxBytes = 16 << 20;

    internal static RpcMethod<TRequest, TResponse> Create<TRequest, TResponse>(
        RpcKind kind, string service, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> =>
        new(kind, service, name, new ProtoCodec<TRequest>(request), new ProtoCodec<TResponse>(response)) { MaxMessageBytes = MaxBytes };
}
