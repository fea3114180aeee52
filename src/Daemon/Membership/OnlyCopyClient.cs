using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Membership;

/// <summary>Asks the managers whether an act of this node would drop the only copy of some data.</summary>
internal sealed class OnlyCopyClient(NodeMembership membership)
{
    /// <summary>A manager's side. An old state could lack a service, or take a lost primary for one that is up.</summary>
    internal static OnlyCopiesCall Serve(ManagerHost manager, NodeId caller) => async (query, stop) =>
    {
        try
        {
            return OnlyCopies.DroppedBy(await manager.Cluster.FreshAsync(stop), caller, query);
        }
        catch (ClusterUnavailableException leaderless)
        {
            throw new RpcException(RpcStatus.Unavailable, leaderless.Message, leaderless);
        }
    };

    /// <inheritdoc cref="Worker.Volumes.Owned.OnlyCopyCheck"/>
    internal async Task<IReadOnlyList<string>?> CheckVolumesAsync(OnlyCopyQuery query, CancellationToken stop) =>
        (await AskAsync(query, stop))?.Volumes;

    /// <param name="inUse">The node's volumes that services use by its own records. They count if no manager can judge.</param>
    /// <exception cref="ApiException">The node must not leave.</exception>
    internal async Task CheckLeaveAsync(IReadOnlyList<string> inUse, CancellationToken stop)
    {
        const string Force = "use \"--force\" to let the swarm continue without that data";
        var dropped = new OnlyCopyList { Volumes = inUse };
        var remedy = "Drain the node and wait until the data has moved. A drain leaves a volume that no service uses: "
            + $"move or remove it with \"orch volume move\" or \"orch volume rm\", or {Force}";
        try
        {
            dropped = await AskAsync(new(DataAct.Leave), stop) ?? dropped;
        }
        catch (RpcException removed) when (removed.Status == RpcStatus.PermissionDenied)
        {
            return; // the cluster has gone on without this node already
        }
        catch (RpcException failure)
        {
            remedy = $"No manager responds ({failure.Detail}): wait for one, or {Force}";
        }

        if (OnlyCopyText.Describe(dropped, remedy) is { } reason)
            throw new ApiException(503, reason);
    }

    private async Task<OnlyCopyList?> AskAsync(OnlyCopyQuery query, CancellationToken stop)
    {
        if (membership is { Node: null, Damage: null })
            return null;
        if (membership.Node is not { Ready: true } member)
            throw new RpcException(RpcStatus.Unavailable, membership.UnavailableReason);
        using var managers = new ManagerFailoverClient<OnlyCopiesCall>(
            member.Manager, member.Managers, host => Serve(host, member.Identity.Current.NodeId), OnlyCopiesRpc.Client, keep: false);
        return await managers.AskAsync(find => find(query, stop), stop);
    }
}
