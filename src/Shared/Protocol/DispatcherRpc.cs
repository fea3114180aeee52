using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Protocol;

/// <summary>Client and server of the dispatcher's gRPC service.</summary>
public static class DispatcherRpc
{
    /// <summary>The trailer in which a dispatcher that does not lead names the one that does: <c>host:port</c>.</summary>
    public const string LeaderTrailer = "orch-leader";

    private const string Service = "orch.Dispatcher";

    /// <summary>The call is then made again, so that it does not keep a connection for longer than its certificate allows.</summary>
    private static readonly TimeSpan ElectionCallTimeout = TimeSpan.FromHours(1);

    private static readonly RpcMethod<SessionRequest, Assignments> Session = new(
        RpcKind.ServerStreaming, Service, "Session", Codec<SessionRequest>(), Codec<Assignments>()) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcMethod<HeartbeatRequest, HeartbeatReply> Heartbeat = new(
        RpcKind.Unary, Service, "Heartbeat", Codec<HeartbeatRequest>(), Codec<HeartbeatReply>());

    private static readonly RpcMethod<TaskStatusReport, TaskStatusReply> Report = new(
        RpcKind.Unary, Service, "Report", Codec<TaskStatusReport>(), Codec<TaskStatusReply>()) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcMethod<FindNetworkRequest, FindNetworkReply> FindNetwork = new(
        RpcKind.Unary, Service, "FindNetwork", Codec<FindNetworkRequest>(), Codec<FindNetworkReply>());

    private static readonly RpcMethod<AttachRequest, AttachReply> Attach = new(
        RpcKind.Unary, Service, "Attach", Codec<AttachRequest>(), Codec<AttachReply>()) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcMethod<RepositoryLockRequest, RepositoryLockReply> LockRepositories = new(
        RpcKind.Unary, Service, "LockRepositories", Codec<RepositoryLockRequest>(), Codec<RepositoryLockReply>());

    private static readonly RpcMethod<AwaitElectionRequest, AwaitElectionReply> AwaitElection = new(
        RpcKind.Unary, Service, "AwaitElection", Codec<AwaitElectionRequest>(), Codec<AwaitElectionReply>());

    /// <summary>
    /// Serves calls from the dispatcher that <paramref name="current"/> returns; null means that this node is not a manager. A node
    /// may only make calls for itself.
    /// </summary>
    public static void Map(RpcServer server, Func<IDispatcher?> current) => server
        .MapServerStreaming(
            Session, RpcAccess.Node, (request, call) => Require(current, request.NodeId, call).SessionAsync(request, call.Stop))
        .MapUnary(Heartbeat, RpcAccess.Node, (request, call) => Require(current, request.NodeId, call).HeartbeatAsync(request, call.Stop))
        .MapUnary(Report, RpcAccess.Node, (request, call) => Require(current, request.NodeId, call).ReportAsync(request, call.Stop))
        .MapUnary(FindNetwork, RpcAccess.Node,
            (request, call) => Require(current, request.NodeId, call).FindNetworkAsync(request, call.Stop))
        .MapUnary(LockRepositories, RpcAccess.Node,
            (request, call) => Require(current, request.NodeId, call).LockRepositoriesAsync(request, call.Stop))
        .MapUnary(AwaitElection, RpcAccess.Node,
            (request, call) => Require(current, request.NodeId, call).AwaitElectionAsync(request, call.Stop))
        .MapUnary(Attach, RpcAccess.Node, (request, call) => Require(current, request.NodeId, call).AttachAsync(request, call.Stop));

    /// <summary>
    /// The options of a node's channel to a manager. Heartbeats find a manager that is gone, at a rate that follows the cluster's size.
    /// Probes of idle connections would not, and neither would a short timeout for connecting: the search for the leader has its own.
    /// </summary>
    /// <param name="own">A connection is used as long as this certificate allows: a new one costs the leader a handshake.</param>
    public static RpcChannelOptions ChannelOptions(RpcConnect connect, NodeCredentials own, TimeProvider time) => new()
    {
        Connect = connect,
        Time = time,
        ConnectTimeout = TimeSpan.FromSeconds(15),
        KeepAlive = RpcKestrel.KeepAlive,
        MaxConnectionAge = (own.Validity.Ends - own.Validity.Begins) / 6,
    };

    /// <summary>The client.</summary>
    public static IDispatcher Client(RpcChannel channel) => new Caller(channel);

    private static JsonCodec<T> Codec<T>() => new(ModelJson.Type<T>());

    private static IDispatcher Require(Func<IDispatcher?> current, NodeId node, RpcServerCall call)
    {
        if (call.Peer is not { } peer || peer.NodeId != node)
            throw new RpcException(RpcStatus.PermissionDenied, $"node {call.Peer?.NodeId} speaks for itself alone, not for node {node}");
        return current() ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager");
    }

    private sealed class Caller(RpcChannel channel) : IDispatcher
    {
        private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(30) };

        public IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, CancellationToken stop) =>
            channel.ServerStreamAsync(Session, request, stop: stop);

        public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop) =>
            channel.CallAsync(Heartbeat, request, Short, stop);

        public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) =>
            channel.CallAsync(Report, report, Short, stop);

        public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
            channel.CallAsync(FindNetwork, request, Short, stop);

        public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) =>
            channel.CallAsync(Attach, request, Short, stop);

        public Task<RepositoryLockReply> LockRepositoriesAsync(RepositoryLockRequest request, CancellationToken stop) =>
            channel.CallAsync(LockRepositories, request, Short, stop);

        public Task<AwaitElectionReply> AwaitElectionAsync(AwaitElectionRequest request, CancellationToken stop) =>
            channel.CallAsync(AwaitElection, request, new() { Timeout = ElectionCallTimeout }, stop);
    }
}
