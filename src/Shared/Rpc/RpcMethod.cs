namespace Orchestrator.Shared.Rpc;

/// <summary>The streaming mode of a call: which of its sides are streams.</summary>
public enum RpcKind
{
    Unary,
    ServerStreaming,
    ClientStreaming,
    Duplex,
}

/// <summary>One method of a service, shared by client and server.</summary>
public sealed record RpcMethod<TRequest, TResponse>(
    RpcKind Kind,
    string Service,
    string Name,
    RpcCodec<TRequest> Request,
    RpcCodec<TResponse> Response)
{
    /// <summary>The longest message that either side accepts, in bytes. The default is gRPC's usual 4 MiB.</summary>
    public int MaxMessageBytes { get; init; } = 4 << 20;

    public string Path => $"/{Service}/{Name}";
}
