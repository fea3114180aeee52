using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>A node's description of itself, in the request and in the response. Only the certificate says which node it is.</summary>
/// <param name="Address">The present address of its cluster port, <c>host:port</c>.</param>
public sealed record NodeContact(string Address)
{
    /// <summary>See <see cref="ManagerPeer.Member"/>.</summary>
    public ulong? Member { get; init; }

    /// <summary>The managers as this node knows them.</summary>
    public IReadOnlyList<ManagerPeer> Managers { get; init => field = value ?? []; } = [];

    /// <summary>The floating addresses that this node could take over. Empty unless it has a session.</summary>
    public IReadOnlyList<string> Floating { get; init => field = value ?? []; } = [];

    /// <summary>From a manager: see <see cref="Swarm.Predecessors"/>.</summary>
    public IReadOnlyList<ulong> Predecessors { get; init => field = value ?? []; } = [];
}

/// <summary>Client and server of the gRPC service by which nodes find managers that have new addresses.</summary>
public static class DiscoveryRpc
{
    private static readonly JsonCodec<NodeContact> Codec = new(ModelJson.Type<NodeContact>());

    private static readonly RpcMethod<NodeContact, NodeContact> Locate = new(RpcKind.Unary, "orch.Discovery", "Locate", Codec, Codec);

    /// <param name="respond">Receives the caller, by its certificate, and its request.</param>
    public static void Map(RpcServer server, Func<NodeId, NodeContact, NodeContact> respond) =>
        server.MapUnary(Locate, RpcAccess.Node, (request, call) => Task.FromResult(respond(call.Peer!.NodeId, request)));

    public static Task<NodeContact> CallAsync(RpcChannel channel, NodeContact own, CancellationToken stop) =>
        channel.CallAsync(Locate, own, stop: stop);
}
