using Orchestrator.Manager;
using Orchestrator.Manager.Images;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Roles;

/// <summary>Asks the managers which nodes have an image, and whether a node may get one from here.</summary>
internal sealed class ImageLocator(LocalManager manager, ManagerLinks managers)
{
    /// <summary>A manager's side. An old state could lack the task that needs the image.</summary>
    internal static LocateImage Serve(ManagerHost host) => async (query, stop) =>
        ImageSourcePlan.Locate(await FreshAsync(host, stop), query)
        ?? throw new RpcException(RpcStatus.PermissionDenied, $"node {query.Node} does not need the image {query.Image}");

    /// <exception cref="RpcException">There is no leader.</exception>
    internal static async Task<ClusterState> FreshAsync(ManagerHost manager, CancellationToken stop)
    {
        try
        {
            return await manager.Cluster.FreshAsync(stop);
        }
        catch (ClusterUnavailableException without)
        {
            throw new RpcException(RpcStatus.Unavailable, without.Message, without);
        }
    }

    /// <summary>The other nodes from which the query's node can get the image.</summary>
    internal async Task<ImageLocations> FindAsync(ImageLocationQuery query, CancellationToken stop)
    {
        try
        {
            var found = await AskAsync(query, stop);
            return found with { Peers = [.. found.Peers.Where(peer => peer.Node != query.Node)] };
        }
        catch (RpcException)
        {
            return new(); // the managers are away, and the pull fails with the registry's error
        }
    }

    /// <summary>The reason why the caller may not get the image; null if it may. A manager gives its images to every member.</summary>
    internal async Task<string?> RefuseAsync(string image, NodeId caller, CancellationToken stop)
    {
        try
        {
            if (manager.Host is null)
                await AskAsync(new(image, caller), stop);
            return null;
        }
        catch (RpcException refusal)
        {
            return refusal.Detail;
        }
    }

    private async Task<ImageLocations> AskAsync(ImageLocationQuery query, CancellationToken stop)
    {
        using var client = new ManagerFailoverClient<LocateImage>(manager, managers, Serve, NodeImagesRpc.Locator, keep: false);
        return await client.AskAsync(locate => locate(query, stop), stop);
    }
}
