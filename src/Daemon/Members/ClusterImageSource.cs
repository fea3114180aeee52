using Microsoft.Extensions.Logging;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Cleanup;

namespace Orchestrator.Daemon.Members;

/// <summary>Asks the managers which images this node's clean-up has to keep.</summary>
internal sealed class ClusterImageSource(NodeMembership membership, ILogger log)
{
    /// <summary>A manager's side. An old state could lack the image of a version that was deployed since.</summary>
    internal static ServiceImagesCall Serve(ManagerHost manager) => async stop =>
    {
        try
        {
            return new ServiceImagesReply { Images = [.. ServiceImages.Collect(await manager.Cluster.FreshAsync(stop))] };
        }
        catch (ClusterUnavailableException without)
        {
            throw new RpcException(RpcStatus.Unavailable, without.Message, without);
        }
    };

    internal async Task<ClusterImages> AskAsync(CancellationToken stop)
    {
        if (membership.Member is not { Ready: true } member)
            return new(membership is { Member: null, Damage: null } ? [] : null, []);
        using var managers = new ManagerFailoverClient<ServiceImagesCall>(
            member.Manager, member.Managers, Serve, ServiceImagesRpc.Client, keep: false);
        try
        {
            return new((await managers.AskAsync(list => list(stop), stop)).Images, member.Managers.ImageSources);
        }
        catch (RpcException failure)
        {
            log.ServiceImagesUnknown(failure.Detail);
            return new(null, []);
        }
    }
}
