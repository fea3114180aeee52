using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Volumes;

/// <summary>
/// Passes a call for a volume's files on to the volume's node. It keeps deployers to their stacks' volumes before that, because the other
/// node knows no users. A host that is no manager has only its own volumes.
/// </summary>
internal sealed class VolumeCopyApi(
    ISwarmNode node, Func<RemoteEngineClient?> engines, ApiForwarder forwarder, IClusterVolumes clusterVolumes, TimeProvider time)
{
    private readonly VolumeRemovalAccess cluster = new(node, time);
    private readonly StorageApi storage = new(node, engines, time);

    internal void Wrap(ApiRouter router)
    {
        foreach (var route in ApiForwardingRoutes.Volumes)
            router.Around(route.Method, route.Template, local => request => CopyAsync(request, local, route));
    }

    private async Task CopyAsync(ApiRequest request, ApiHandler local, ApiForwardingRoute route)
    {
        if (node.Manager is not { } manager || engines() is not { } proxy)
        {
            if (request.Deployer is not null || request.Query("node") is not null)
                throw new ApiException(503, node.NoManagerReason);
            await local(request);
            return;
        }

        // A status with "write" prepares a copy into the volume, so the client learns of a refusal before it sends any file.
        var (name, writes) = (request.Argument("name"), route.Method == "PUT" || request.Flag("write"));
        var state = writes ? await manager.Cluster.FreshAsync(request.Stop) : manager.Cluster.Current;
        if (request.Deployer is { } deployer)
            SetStack(request, UserAccess.DemandVolume(state, deployer.Spec, name));
        var holder = await FindNodeAsync(request, state, writes) ?? ChooseNode(request, state, manager.Self, writes);
        if (holder.Id == manager.Self)
        {
            await local(request);
            return;
        }

        var path = route.Template.Replace("{name}", Uri.EscapeDataString(name), StringComparison.Ordinal);
        await forwarder.ForwardAsync(request, proxy, state, new(holder.Id, $"volume {name}", Hijacks: false, path, "is"));
    }

    /// <summary>Null if no node has the volume.</summary>
    private async Task<Node?> FindNodeAsync(ApiRequest request, ClusterState state, bool writes)
    {
        var name = request.Argument("name");
        if (request.Query("node") is { } reference)
        {
            var named = cluster.FindNode(reference);
            return MayUse(request, named)
                ? named
                : throw new ApiException(403, $"node {reference} does not meet the constraints of user {request.Deployer!.Spec.Name}");
        }

        if (await clusterVolumes.FindAsync(name, request.Stop) is not null)
            throw new ApiException(409, $"{name} is a cluster volume: copy its files through a task's container, with \"orch cp\"");
        var holder = state.Volumes.TryGetValue(name, out var record)
            ? VolumeCopyPlan.FindPrimary(state, record, writes)
            : VolumeCopyPlan.Search(name, await storage.ListVolumesAsync(name, request.Stop));
        if (holder.Refusal is { } refusal)
            throw new ApiException(409, refusal);
        return holder.Node is { } id ? state.Nodes.GetValueOrDefault(id) : null;
    }

    /// <summary>The node for a new volume. The first task that mounts the volume starts there, or gets the data from there.</summary>
    private static Node ChooseNode(ApiRequest request, ClusterState state, NodeId self, bool writes)
    {
        var name = request.Argument("name");
        if (!writes)
            throw new ApiException(404, $"get {name}: no such volume");
        return state.Nodes.Values
            .Where(other => (other.Id == self || IsActive(other)) && MayUse(request, other))
            .OrderBy(other => !IsActive(other)).ThenBy(other => other.Id != self).ThenBy(other => other.Id.Value, StringComparer.Ordinal)
            .FirstOrDefault() ?? throw new ApiException(409, $"no node that the user may use can take the new volume {name}");
    }

    private static bool IsActive(Node other) => other is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };

    private static bool MayUse(ApiRequest request, Node holder) =>
        request.Deployer is not { } deployer || UserAccess.MayUse(deployer.Spec, holder);

    /// <summary>Replaces what the client may have sent.</summary>
    private static void SetStack(ApiRequest request, string stack)
    {
        var others = request.Http.Request.Query.Where(parameter => !parameter.Key.Equals("stack", StringComparison.OrdinalIgnoreCase));
        request.Http.Request.QueryString = QueryString.Create(others).Add("stack", stack);
    }
}
