using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>An act that takes data of one node away from the cluster.</summary>
[JsonNames]
public enum DataAct
{
    [JsonStringEnumMemberName("leave")] Leave,
    [JsonStringEnumMemberName("remove")] Remove,

    /// <summary>The deletion of volumes that no container uses.</summary>
    [JsonStringEnumMemberName("prune")] Prune,
}

/// <summary>An act that a node is about to do, or that is about to be done to it.</summary>
public sealed record OnlyCopyQuery(DataAct Act)
{
    /// <summary>For a deletion: the node's volumes that it would delete.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>For <see cref="DataAct.Prune"/>: an operator names each volume, so only those stay that services would mount now.</summary>
    public bool IsByName { get; init; }
}

/// <summary>The data of which an act would drop the only copy.</summary>
public sealed record OnlyCopyList
{
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];
    public IReadOnlyList<string> Images { get; init => field = value ?? []; } = [];
}

/// <summary>Judges an act of the calling node by the newest state of the cluster.</summary>
/// <exception cref="RpcException">There is no leader.</exception>
public delegate Task<OnlyCopyList> OnlyCopiesCall(OnlyCopyQuery query, CancellationToken stop);

/// <summary>Client and server of the gRPC service that a node asks before it drops data.</summary>
public static class OnlyCopiesRpc
{
    private static readonly RpcMethod<OnlyCopyQuery, OnlyCopyList> Find = new(
        RpcKind.Unary, "orch.OnlyCopies", "Find", new JsonCodec<OnlyCopyQuery>(ModelJson.Type<OnlyCopyQuery>()),
        new JsonCodec<OnlyCopyList>(ModelJson.Type<OnlyCopyList>()));

    private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(8) };

    /// <param name="serviceFor">Gets the caller. Returns null on a node that is not a manager.</param>
    public static void Map(RpcServer server, Func<NodeId, OnlyCopiesCall?> serviceFor) => server.MapUnary(
        Find, RpcAccess.Node,
        (query, call) => call.Peer is { } peer && serviceFor(peer.NodeId) is { } service
            ? service(query, call.Stop)
            : throw new RpcException(RpcStatus.Unavailable, "this node is not a manager"));

    public static OnlyCopiesCall Client(RpcChannel channel) => (query, stop) => channel.CallAsync(Find, query, Short, stop);
}
