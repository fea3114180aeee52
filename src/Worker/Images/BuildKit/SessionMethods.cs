using Google.Protobuf;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The methods that clients offer to the builder on their session.</summary>
internal static class SessionMethods
{
    private const string FileService = "moby.filesync.v1.FileSend";
    private const string ContentService = "containerd.services.content.v1.Content";
    private const string AgentService = "moby.sshforward.v1.SSH";

    /// <summary>Sends a folder of the client.</summary>
    internal static RpcMethod<Packet, Packet> ReadFiles { get; } = Duplex("moby.filesync.v1.FileSync", "DiffCopy", Packet.Parser);

    /// <summary>Writes files into a folder of the client.</summary>
    internal static RpcMethod<Packet, Packet> WriteFiles { get; } = Duplex(FileService, "DiffCopy", Packet.Parser);

    /// <summary>
    /// Writes one file on the client. The method has the same name as <see cref="WriteFiles"/>: the client knows the kind of each output.
    /// </summary>
    internal static RpcMethod<Chunk, Chunk> WriteFile { get; } = Duplex(FileService, "DiffCopy", Chunk.Parser);

    /// <summary>Reads what the client has on its standard input.</summary>
    internal static RpcMethod<Chunk, Chunk> ReadUpload { get; } = Duplex("moby.upload.v1.Upload", "Pull", Chunk.Parser);

    internal static RpcMethod<Chunk, Chunk> ForwardAgent { get; } = Duplex(AgentService, "ForwardAgent", Chunk.Parser);

    internal static RpcMethod<AgentRequest, Nothing> CheckAgent { get; } = Unary(
        AgentService, "CheckAgent", AgentRequest.Parser, Nothing.Parser);

    internal static RpcMethod<SecretRequest, SecretResponse> Secret { get; } =
        Unary("moby.buildkit.secrets.v1.Secrets", "GetSecret", SecretRequest.Parser, SecretResponse.Parser);

    internal static RpcMethod<CredentialsRequest, CredentialsResponse> Credentials { get; } =
        Unary("moby.filesync.v1.Auth", "Credentials", CredentialsRequest.Parser, CredentialsResponse.Parser);

    internal static RpcMethod<BlobRequest, Nothing> FindBlob { get; } = Unary(ContentService, "Info", BlobRequest.Parser, Nothing.Parser);

    internal static RpcMethod<BlobRequest, BlobPart> ReadBlob { get; } =
        ProtoMethod.Create(RpcKind.ServerStreaming, ContentService, "Read", BlobRequest.Parser, BlobPart.Parser);

    internal static RpcMethod<BlobWrite, Nothing> WriteBlob { get; } =
        ProtoMethod.Create(RpcKind.Duplex, ContentService, "Write", BlobWrite.Parser, Nothing.Parser);

    /// <summary>Asks the client's policy about a source.</summary>
    internal static RpcMethod<PolicyRequest, PolicyResponse> CheckPolicy { get; } =
        Unary("moby.buildkit.v1.sourcepolicy.policysession.PolicyVerifier", "CheckPolicy", PolicyRequest.Parser, PolicyResponse.Parser);

    /// <summary>gRPC's health service. Its messages are not needed: an empty request means the server as a whole.</summary>
    internal static RpcMethod<Nothing, Nothing> Health { get; } = Unary("grpc.health.v1.Health", "Check", Nothing.Parser, Nothing.Parser);

    private static RpcMethod<T, T> Duplex<T>(string service, string name, MessageParser<T> parser)
        where T : IMessage<T> => ProtoMethod.Create(RpcKind.Duplex, service, name, parser, parser);

    private static RpcMethod<TRequest, TResponse> Unary<TRequest, TResponse>(
        string service, string name, MessageParser<TRequest> request, MessageParser<TResponse> response)
        where TRequest : IMessage<TRequest>
        where TResponse : IMessage<TResponse> => ProtoMethod.Create(RpcKind.Unary, service, name, request, response);
}
