using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Images;

namespace Orchestrator.Daemon.Membership;

/// <summary>Asks the managers which images this node's clean-up and prunes have to keep.</summary>
internal sealed class ClusterImageSource(NodeMembership membership, ILogger log)
{
    /// <summary>A manager's side. An old state could lack the image of a version that was deployed since.</summary>
    internal static ServiceImagesCall Serve(ManagerHost manager) => async (query, stop) =>
    {
        var state = await ImageLocator.FreshAsync(manager, stop);
        return new()
        {
            Images = [.. ServiceImages.Collect(state)], Services = ServiceImages.ListServices(state), HasServices = true,
            OldVersions = query.ShortOfSpace is null ? [] : [.. ServiceImages.ListOldVersions(state)],
            DisposableTasks = query.ShortOfSpace is { } node ? ServiceImages.ListDisposableTasks(state, new(node)) : [],
        };
    };

    /// <summary>The images that a prune keeps. If no manager responds, any copy on this node may be the last one.</summary>
    internal async Task<IReadOnlyCollection<string>> ListKeptAsync(ImageStore images, CancellationToken stop) =>
        membership.Manager is { } manager
            ? ServiceImages.Collect(manager.Cluster.Current)
            : (await AskAsync(isShortOfSpace: false, stop)).Needed ?? NodeImages.ListCopies(images);

    internal async Task<ClusterImages> AskAsync(bool isShortOfSpace, CancellationToken stop)
    {
        if (membership.Node is not { Ready: true } member)
            return new(membership is { Node: null, Damage: null } ? [] : null, []);
        using var managers = new ManagerFailoverClient<ServiceImagesCall>(
            member.Manager, member.Managers, Serve, ServiceImagesRpc.Client, keep: false);
        try
        {
            var query = new ServiceImagesQuery { ShortOfSpace = isShortOfSpace ? member.Identity.Current.NodeId.Value : null };
            var reply = await managers.AskAsync(list => list(query, stop), stop);
            return new(reply.Images, member.Managers.ImageSources)
            {
                IsFromManager = true, Services = reply.HasServices ? reply.Services : null,
                OldVersions = reply.OldVersions, DisposableTasks = reply.DisposableTasks,
            };
        }
        catch (RpcException failure)
        {
            log.ServiceImagesUnknown(failure.Detail);
            return new(null, []);
        }
    }
}
