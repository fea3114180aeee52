using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Protocol;

/// <summary>A manager's CA as other nodes see it. Refusals are an <see cref="RpcException"/> with an error message.</summary>
public interface ICertificates
{
    Task<RootReply> RootAsync(CancellationToken stop);

    /// <summary>Issues a certificate for a join token. The node is a member of the cluster when this completes.</summary>
    Task<IssueReply> IssueAsync(IssueRequest request, CancellationToken stop);

    /// <summary>Renews the caller's certificate. The new one has the role that the cluster's state gives the node now.</summary>
    Task<IssueReply> RenewAsync(RenewRequest request, PeerIdentity peer, CancellationToken stop);

    Task<ConfirmReply> ConfirmAsync(ConfirmRequest request, PeerIdentity peer, CancellationToken stop);
}

/// <summary>Client and server of the CA's gRPC service.</summary>
public static class CertificatesRpc
{
    private const string Service = "orch.Certificates";

    private static readonly RpcMethod<RootRequest, RootReply> Root = Method<RootRequest, RootReply>("Root");
    private static readonly RpcMethod<IssueRequest, IssueReply> Issue = Method<IssueRequest, IssueReply>("Issue");
    private static readonly RpcMethod<RenewRequest, IssueReply> Renew = Method<RenewRequest, IssueReply>("Renew");
    private static readonly RpcMethod<ConfirmRequest, ConfirmReply> Confirm = Method<ConfirmRequest, ConfirmReply>("Confirm");

    /// <summary>Serves calls from the CA that <paramref name="current"/> returns; null means that this node is not a manager.</summary>
    public static void Map(RpcServer server, Func<ICertificates?> current) => server
        .MapUnary(Root, RpcAccess.Anyone, (_, call) => Require(current).RootAsync(call.Stop))
        .MapUnary(Issue, RpcAccess.Anyone, (request, call) => Require(current).IssueAsync(request, call.Stop))
        .MapUnary(Renew, RpcAccess.Node, (request, call) => Require(current).RenewAsync(request, call.Peer!, call.Stop))
        .MapUnary(Confirm, RpcAccess.Node, (request, call) => Require(current).ConfirmAsync(request, call.Peer!, call.Stop));

    /// <summary>The client. The server knows the peer from the connection, so that argument is not sent.</summary>
    public static ICertificates Client(RpcChannel channel) => new Caller(channel);

    private static RpcMethod<TRequest, TReply> Method<TRequest, TReply>(string name) => new(
        RpcKind.Unary, Service, name, new JsonCodec<TRequest>(ModelJson.Type<TRequest>()),
        new JsonCodec<TReply>(ModelJson.Type<TReply>()))
    {
        MaxMessageBytes = 1 << 20,
    };

    private static ICertificates Require(Func<ICertificates?> current) =>
        current() ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager, and only managers issue certificates");

    private sealed class Caller(RpcChannel channel) : ICertificates
    {
        private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(30) };

        public Task<RootReply> RootAsync(CancellationToken stop) => channel.CallAsync(Root, new RootRequest(), Short, stop);

        public Task<IssueReply> IssueAsync(IssueRequest request, CancellationToken stop) => channel.CallAsync(Issue, request, Short, stop);

        public Task<IssueReply> RenewAsync(RenewRequest request, PeerIdentity peer, CancellationToken stop) =>
            channel.CallAsync(Renew, request, Short, stop);

        public Task<ConfirmReply> ConfirmAsync(ConfirmRequest request, PeerIdentity peer, CancellationToken stop) =>
            channel.CallAsync(Confirm, request, Short, stop);
    }
}
