using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>The images of one node, for a manager. A call that fails throws <see cref="RpcException"/>, and can be repeated.</summary>
public interface INodeImages
{
    Task<ImageCheckReply> CheckAsync(ImageCheckRequest request, CancellationToken stop);

    /// <summary>Completes when the image is durable on the node.</summary>
    Task<HeldImage> FetchAsync(ImageFetchRequest request, CancellationToken stop);
}
