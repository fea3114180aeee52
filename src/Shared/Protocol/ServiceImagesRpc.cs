using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>The request for a <see cref="ServiceImagesReply"/>.</summary>
public sealed record ServiceImagesQuery
{
    /// <summary>The id of a node whose disk is filling, which also gets what may give way.</summary>
    public string? ShortOfSpace { get; init; }
}

/// <summary>The images that the cluster's services and their rollbacks need, which a node must not remove.</summary>
public sealed record ServiceImagesReply
{
    public IReadOnlyList<string> Images { get; init => field = value ?? []; } = [];

    /// <summary>The ids of all services. A node deletes the logs of others.</summary>
    public IReadOnlyList<string> Services { get; init => field = value ?? []; } = [];

    /// <summary>Every manager sets it: a node that does not get it takes the empty list for unknown, and deletes no logs.</summary>
    public bool HasServices { get; init; }

    /// <summary>Those of <see cref="Images"/> that only versions before the last release that worked name.</summary>
    public IReadOnlyList<string> OldVersions { get; init => field = value ?? []; } = [];

    /// <summary>The ids of the node's tasks whose containers' own files no later task gets.</summary>
    public IReadOnlyList<string> DisposableTasks { get; init => field = value ?? []; } = [];
}

/// <summary>Lists the images from the newest state of the cluster.</summary>
/// <exception cref="RpcException">There is no leader.</exception>
public delegate Task<ServiceImagesReply> ServiceImagesCall(ServiceImagesQuery query, CancellationToken stop);

/// <summary>Client and server of the gRPC service that a node asks before its clean-up.</summary>
public static class ServiceImagesRpc
{
    private static readonly RpcMethod<ServiceImagesQuery, ServiceImagesReply> List = new(
        RpcKind.Unary, "orch.ServiceImages", "List", new JsonCodec<ServiceImagesQuery>(ModelJson.Type<ServiceImagesQuery>()),
        new JsonCodec<ServiceImagesReply>(ModelJson.Type<ServiceImagesReply>())) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(15) };

    /// <param name="current">Returns null on a node that is not a manager.</param>
    public static void Map(RpcServer server, Func<ServiceImagesCall?> current) => server.MapUnary(
        List, RpcAccess.Node,
        (query, call) => (current() ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager"))(query, call.Stop));

    public static ServiceImagesCall Client(RpcChannel channel) => (query, stop) => channel.CallAsync(List, query, Short, stop);
}
