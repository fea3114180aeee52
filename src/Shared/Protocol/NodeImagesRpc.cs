using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>Finds the nodes that have an image.</summary>
/// <exception cref="RpcException">The query's node does not need the image, or no manager can say.</exception>
public delegate Task<ImageLocations> LocateImage(ImageLocationQuery query, CancellationToken stop);

/// <summary>Clients and server of the gRPC service by which managers place images on nodes, and nodes find them.</summary>
public static class NodeImagesRpc
{
    private static readonly RpcMethod<ImageCheckRequest, ImageCheckReply> Check = Unary<ImageCheckRequest, ImageCheckReply>("Check");
    private static readonly RpcMethod<ImageFetchRequest, HeldImage> Fetch = Unary<ImageFetchRequest, HeldImage>("Fetch");
    private static readonly RpcMethod<ImageLocationQuery, ImageLocations> Locate = Unary<ImageLocationQuery, ImageLocations>("Locate");

    private static readonly RpcCallOptions Query = new() { Timeout = TimeSpan.FromSeconds(15) };
    private static readonly RpcCallOptions Transfer = new() { Timeout = TimeSpan.FromHours(2) };

    /// <param name="refuse">Returns the reason to refuse a caller that has a manager's certificate, or null.</param>
    /// <param name="locator">Returns null on a node that is not a manager.</param>
    public static void Map(RpcServer server, INodeImages images, Func<RpcServerCall, string?> refuse, Func<LocateImage?> locator)
    {
        server.MapUnary(Check, RpcAccess.Manager, (request, call) => Admit(call).CheckAsync(request, call.Stop));
        server.MapUnary(Fetch, RpcAccess.Manager, (request, call) => Admit(call).FetchAsync(request, call.Stop));
        server.MapUnary(Locate, RpcAccess.Node,
            (query, call) => (locator() ?? throw new RpcException(RpcStatus.Unavailable, "this node is not a manager"))(query, call.Stop));

        INodeImages Admit(RpcServerCall call) =>
            refuse(call) is { } refusal ? throw new RpcException(RpcStatus.PermissionDenied, refusal) : images;
    }

    /// <param name="open">Opens a channel for each call, because a worker gets few of them.</param>
    /// <param name="kept">A channel to the node that is open already. Each manager is asked about each new image.</param>
    public static INodeImages Client(Func<RpcChannel> open, RpcChannel? kept) => new Caller(open, kept);

    public static LocateImage Locator(RpcChannel channel) => (query, stop) => channel.CallAsync(Locate, query, Query, stop);

    private static RpcMethod<TRequest, TReply> Unary<TRequest, TReply>(string name) where TRequest : class where TReply : class => new(
        RpcKind.Unary, "orch.NodeImages", name, new JsonCodec<TRequest>(ModelJson.Type<TRequest>()),
        new JsonCodec<TReply>(ModelJson.Type<TReply>()));

    private sealed class Caller(Func<RpcChannel> open, RpcChannel? kept) : INodeImages
    {
        public async Task<ImageCheckReply> CheckAsync(ImageCheckRequest request, CancellationToken stop)
        {
            try
            {
                return kept is null ? await OpenAndCheckAsync(request, stop) : await kept.CallAsync(Check, request, Query, stop);
            }
            catch (Exception failure) when (kept is not null && failure is RpcException or ObjectDisposedException)
            {
                // A kept connection breaks unnoticed, and a check that fails is not repeated.
                return await OpenAndCheckAsync(request, stop);
            }
        }

        public async Task<HeldImage> FetchAsync(ImageFetchRequest request, CancellationToken stop)
        {
            using var channel = open();
            return await channel.CallAsync(Fetch, request, Transfer, stop);
        }

        private async Task<ImageCheckReply> OpenAndCheckAsync(ImageCheckRequest request, CancellationToken stop)
        {
            using var channel = open();
            return await channel.CallAsync(Check, request, Query, stop);
        }
    }
}
