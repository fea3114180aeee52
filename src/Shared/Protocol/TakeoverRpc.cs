using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>A manager's question to a worker that may have taken over from it.</summary>
/// <param name="Member">The caller's number in Raft, which tells this time as a manager from its earlier ones.</param>
public sealed record TakeoverQuery(ulong? Member);

/// <param name="HasTakenOver">The node has taken over from the caller.</param>
/// <param name="Index">The log index of the node's copy of the state; 0: it has none.</param>
public sealed record TakeoverStatus(bool HasTakenOver, ulong Index);

/// <summary>The cluster's state as a worker stores it.</summary>
public sealed record StateCopy
{
    public required NodeId Manager { get; init; }
    public required string Hostname { get; init; }
    public required ulong Index { get; init; }
    public required DateTimeOffset At { get; init; }

    /// <summary>As <c>orch swarm backup</c> writes it.</summary>
    public required byte[] Backup { get; init; }

    /// <summary>Opens the backup. It is in PEM, and encrypted with the unlock key if <see cref="IsLocked"/>.</summary>
    public required string Key { get; init; }

    public bool IsLocked { get; init; }

    /// <summary>Without the key.</summary>
    public override string ToString() => FormattableString.Invariant($"the state at index {Index}");
}

/// <param name="Copy">Null: the worker deletes its copy.</param>
public sealed record StoreStateRequest(StateCopy? Copy);

/// <summary>Client and server of the gRPC service of a worker that can take over from its manager.</summary>
public static class TakeoverRpc
{
    private const string Service = "orch.Takeover";

    private static readonly JsonCodec<TakeoverStatus> Status = new(ModelJson.Type<TakeoverStatus>());

    private static readonly RpcMethod<TakeoverQuery, TakeoverStatus> Ask =
        new(RpcKind.Unary, Service, "Ask", new JsonCodec<TakeoverQuery>(ModelJson.Type<TakeoverQuery>()), Status);

    private static readonly RpcMethod<StoreStateRequest, TakeoverStatus> Store =
        new(RpcKind.Unary, Service, "Store", new JsonCodec<StoreStateRequest>(ModelJson.Type<StoreStateRequest>()), Status)
        {
            MaxMessageBytes = (SwarmRestoreRequest.MaxBackupBytes / 3 * 4) + (1 << 20),
        };

    private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(5) };
    private static readonly RpcCallOptions Long = new() { Timeout = TimeSpan.FromMinutes(1) };

    /// <summary>The question passes no list of removed nodes: a manager that was removed after the takeover has to stop too.</summary>
    public static void Map(
        RpcServer server, Func<NodeId, TakeoverQuery, TakeoverStatus> ask, Func<NodeId, StateCopy?, TakeoverStatus> store)
    {
        server.MapUnary(Ask, RpcAccess.Anyone, (query, call) => Task.FromResult(ask(CallerOf(call), query)));
        server.MapUnary(Store, RpcAccess.Manager, (request, call) => Task.FromResult(store(CallerOf(call), request.Copy)));
    }

    public static Task<TakeoverStatus> AskAsync(RpcChannel channel, ulong? member, CancellationToken stop) =>
        channel.CallAsync(Ask, new TakeoverQuery(member), Short, stop);

    public static Task<TakeoverStatus> StoreAsync(RpcChannel channel, StateCopy? copy, CancellationToken stop) =>
        channel.CallAsync(Store, new StoreStateRequest(copy), Long, stop);

    private static NodeId CallerOf(RpcServerCall call) =>
        call.Peer?.NodeId ?? throw new RpcException(RpcStatus.Unauthenticated, "this call is only for nodes of this cluster");
}
