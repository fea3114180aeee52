using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>Client and server of the gRPC service that the leader offers to other managers.</summary>
public static class ControlRpc
{
    /// <summary>The trailer in which a manager that does not lead names the leader: <c>host:port</c>.</summary>
    public const string LeaderTrailer = "orch-leader";

    private const string Service = "orch.Control";

    internal static readonly RpcMethod<ProposeRequest, ProposeReply> Propose = new(
        RpcKind.Unary, Service, "Propose", Codec<ProposeRequest>(), Codec<ProposeReply>()) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcMethod<AdmitRequest, AdmitReply> Admit = new(
        RpcKind.Unary, Service, "Admit", Codec<AdmitRequest>(), Codec<AdmitReply>());

    private static readonly RpcMethod<LeaveRequest, LeaveReply> Leave = new(
        RpcKind.Unary, Service, "Leave", Codec<LeaveRequest>(), Codec<LeaveReply>());

    /// <summary>
    /// Serves calls from the control that <paramref name="current"/> returns for the caller; null means that this node is not a manager.
    /// </summary>
    public static void Map(RpcServer server, Func<RpcServerCall, IControl?> current) => server
        .MapUnary(Propose, RpcAccess.Manager, (request, call) => Require(current, call).ProposeAsync(request, call.Stop))
        .MapUnary(Admit, RpcAccess.Manager, (request, call) => Require(current, call).AdmitAsync(request, call.Stop))
        .MapUnary(Leave, RpcAccess.Node, (request, call) => Require(current, call).LeaveAsync(request, call.Stop));

    /// <summary>The client.</summary>
    public static IControl Client(RpcChannel channel) => new Caller(channel);

    private static JsonCodec<T> Codec<T>() => new(ModelJson.Type<T>());

    private static IControl Require(Func<RpcServerCall, IControl?> current, RpcServerCall call) =>
        current(call) ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager");

    private sealed class Caller(RpcChannel channel) : IControl
    {
        private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(30) };

        public Task<ProposeReply> ProposeAsync(ProposeRequest request, CancellationToken stop) =>
            channel.CallAsync(Propose, request, Short, stop);

        public Task<AdmitReply> AdmitAsync(AdmitRequest request, CancellationToken stop) => channel.CallAsync(Admit, request, Short, stop);

        public Task<LeaveReply> LeaveAsync(LeaveRequest request, CancellationToken stop) => channel.CallAsync(Leave, request, Short, stop);
    }
}
