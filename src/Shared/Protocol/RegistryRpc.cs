using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The catalog of the cluster's registry (repositories, tags and manifests), as a manager offers it. Reads return the newest state, or
/// without a leader what this manager knows: images can still be pulled then.
/// </summary>
public interface IRegistryCatalog
{
    Task<ManifestReply> FindAsync(ManifestQuery query, CancellationToken stop);

    Task<BlobReply> BlobsAsync(BlobQuery query, CancellationToken stop);

    Task<NameReply> NamesAsync(NameQuery query, CancellationToken stop);

    /// <summary>Adds a manifest and moves the tags to it. Completes when a majority of the managers has stored that.</summary>
    Task<ManifestChange> PutAsync(ManifestPut put, CancellationToken stop);

    Task<ManifestChange> RemoveAsync(ManifestRemove remove, CancellationToken stop);

    /// <summary>Everything that the repositories name. Content that is not in it can be deleted.</summary>
    /// <exception cref="RpcException">There is no leader: an old list could lack content that was pushed since.</exception>
    Task<ContentReply> ContentAsync(ContentQuery query, CancellationToken stop);

    /// <summary>Issues the caller a certificate for its registry port, with the names that the cluster knows for this node.</summary>
    Task<PortCertificateReply> CertifyAsync(PortCertificateRequest request, PeerIdentity peer, CancellationToken stop);
}

/// <summary>Client and server of the gRPC service with the registry's catalog.</summary>
public static class RegistryRpc
{
    private const string Service = "orch.Registry";

    private static readonly RpcMethod<ManifestQuery, ManifestReply> Find = Method<ManifestQuery, ManifestReply>("Find");
    private static readonly RpcMethod<BlobQuery, BlobReply> Blobs = Method<BlobQuery, BlobReply>("Blobs");
    private static readonly RpcMethod<NameQuery, NameReply> Names = Method<NameQuery, NameReply>("Names");
    private static readonly RpcMethod<ManifestPut, ManifestChange> Put = Method<ManifestPut, ManifestChange>("Put");
    private static readonly RpcMethod<ManifestRemove, ManifestChange> Remove = Method<ManifestRemove, ManifestChange>("Remove");
    private static readonly RpcMethod<ContentQuery, ContentReply> Content = Method<ContentQuery, ContentReply>("Content");
    private static readonly RpcMethod<PortCertificateRequest, PortCertificateReply> Certify =
        Method<PortCertificateRequest, PortCertificateReply>("Certify");

    /// <summary>
    /// Serves calls from the catalog that <paramref name="current"/> returns; null means that this node is not a manager.
    /// </summary>
    public static void Map(RpcServer server, Func<IRegistryCatalog?> current) => server
        .MapUnary(Find, RpcAccess.Node, (request, call) => Require(current).FindAsync(request, call.Stop))
        .MapUnary(Blobs, RpcAccess.Node, (request, call) => Require(current).BlobsAsync(request, call.Stop))
        .MapUnary(Names, RpcAccess.Node, (request, call) => Require(current).NamesAsync(request, call.Stop))
        .MapUnary(Put, RpcAccess.Node, (request, call) => Require(current).PutAsync(request with { Caller = call.Peer!.NodeId }, call.Stop))
        .MapUnary(
            Remove, RpcAccess.Node, (request, call) => Require(current).RemoveAsync(request with { Caller = call.Peer!.NodeId }, call.Stop))
        .MapUnary(Content, RpcAccess.Node, (request, call) => Require(current).ContentAsync(request, call.Stop))
        .MapUnary(Certify, RpcAccess.Node, (request, call) => Require(current).CertifyAsync(request, call.Peer!, call.Stop));

    /// <summary>The client. The server knows the peer from the connection, so that argument is not sent.</summary>
    public static IRegistryCatalog Client(RpcChannel channel) => new Caller(channel);

    private static RpcMethod<TRequest, TReply> Method<TRequest, TReply>(string name) => new(
        RpcKind.Unary, Service, name, new JsonCodec<TRequest>(ModelJson.Type<TRequest>()),
        new JsonCodec<TReply>(ModelJson.Type<TReply>()))
    {
        MaxMessageBytes = 64 << 20, // the list of all content
    };

    private static IRegistryCatalog Require(Func<IRegistryCatalog?> current) =>
        current() ?? throw new RpcException(
            RpcStatus.Unavailable, "this node is not a manager, and only managers know the registry's names");

    private sealed class Caller(RpcChannel channel) : IRegistryCatalog
    {
        private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(30) };

        public Task<ManifestReply> FindAsync(ManifestQuery query, CancellationToken stop) => channel.CallAsync(Find, query, Short, stop);

        public Task<BlobReply> BlobsAsync(BlobQuery query, CancellationToken stop) => channel.CallAsync(Blobs, query, Short, stop);

        public Task<NameReply> NamesAsync(NameQuery query, CancellationToken stop) => channel.CallAsync(Names, query, Short, stop);

        public Task<ManifestChange> PutAsync(ManifestPut put, CancellationToken stop) => channel.CallAsync(Put, put, Short, stop);

        public Task<ManifestChange> RemoveAsync(ManifestRemove remove, CancellationToken stop) =>
            channel.CallAsync(Remove, remove, Short, stop);

        public Task<ContentReply> ContentAsync(ContentQuery query, CancellationToken stop) =>
            channel.CallAsync(Content, query, Short, stop);

        public Task<PortCertificateReply> CertifyAsync(PortCertificateRequest request, PeerIdentity peer, CancellationToken stop) =>
            channel.CallAsync(Certify, request, Short, stop);
    }
}
