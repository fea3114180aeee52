using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Daemon.Volumes;

/// <summary>
/// Removes the volumes of other nodes. As for containers, a name means this host's own first. Only the route that names the node
/// removes the data of a service.
/// </summary>
internal sealed class VolumeRemovalApi(
    ISwarmNode node, Func<RemoteEngineClient?> engines, VolumeStore own, IClusterVolumes clusterVolumes, TimeProvider time)
{
    private readonly VolumeRemovalAccess cluster = new(node, time);
    private readonly StorageApi storage = new(node, engines, time);
    private readonly ServiceVolumes services = new(own, time);

    internal void Map(ApiRouter router)
    {
        router.Around("DELETE", "/volumes/{name}", local => request => RemoveByNameAsync(request, local));
        router.Map("DELETE", "/orch/nodes/{id}/volumes/{name}", Permission.Admin,
            request => RemoveOnAsync(cluster.FindNode(request.Argument("id")), request));
    }

    private async Task RemoveByNameAsync(ApiRequest request, ApiHandler local)
    {
        var name = request.Argument("name");
        if (request.Deployer is not null)
        {
            await cluster.RemoveOfPreviewAsync(name, request);
            await request.ReplyAsync(StatusCodes.Status204NoContent);
            return;
        }

        if (await services.HasDataOfServiceAsync(name, request.Stop))
            throw RefuseDataOfService(name);

        if (node.Manager is not { Cluster.Current: var state } || await own.HasAsync(name, request.Stop)
            || await clusterVolumes.FindAsync(name, request.Stop) is not null)
        {
            await local(request);
        }
        else if (state.Volumes.TryGetValue(name, out var record) && !state.Nodes.ContainsKey(record.Primary))
        {
            await ForgetAsync(name, request);
        }
        else
        {
            var nodes = state.Nodes.Count > 1 ? await storage.ListVolumesAsync(name, request.Stop) : [];
            await (VolumeRemovalPlan.Plan(state, name, nodes) switch
            {
                { Node: { } holder } => RemoveOnAsync(cluster.FindNode(holder.Value), request),
                { IsConflict: true, Reason: var reason } => throw new ApiException(409, $"remove {name}: {reason}"),
                { Reason: null } when cluster.HasLostData(name) => ForgetAsync(name, request),
                { Reason: { } hint } when !request.Flag("force") => throw new ApiException(404, $"get {name}: no such volume here; {hint}"),
                _ => local(request),
            });
        }
    }

    /// <summary>If an operator has stopped the service, the refusal describes a loss, to which orch's client can consent.</summary>
    private ApiException RefuseDataOfService(string name)
    {
        var message = $"remove {name}: volume is in use by a service that has no container here at present: remove that "
            + $"service, or delete its data with \"orch volume rm --node NODE {name}\" on a manager";
        if (node.Manager is not { Self: var self } || cluster.FindStoppedService(self, name) is not { } service)
            return new(409, message);
        if (cluster.FindProtectedStack(self, name) is not null)
            return new(409, message);
        var loss = $"this deletes the data of service {service} in volume {name}";
        return new(409, message, [new("", loss) { Member = ChangePlan.LossMember, Item = self.Value }]);
    }

    private async Task ForgetAsync(string name, ApiRequest request)
    {
        await cluster.ForgetAsync(name, request);
        await request.ReplyAsync(StatusCodes.Status204NoContent);
    }

    private async Task RemoveOnAsync(Node holder, ApiRequest request)
    {
        var (name, host) = (request.Argument("name"), holder.Description?.Hostname ?? holder.Id.Value);
        if (node.Manager is not { } manager || engines() is not { } proxy)
            throw new ApiException(503, node.NoManagerReason);
        if (!request.Flag("force") && cluster.FindProtectedStack(holder.Id, name) is { } stack)
        {
            throw ApiException.NeedsForce(
                409, $"remove {name}: volume is in use by the protected stack {stack}", "Add --force to delete its data");
        }

        request.BeginChange();
        try
        {
            var path = $"/volumes/{Uri.EscapeDataString(name)}{(request.Flag("force") ? "?force=1" : "")}";
            var response = await proxy.AskAsync(manager.Cluster.Current, holder.Id, HttpMethod.Delete, path, null, request.Stop);
            if (response.Status != StatusCodes.Status204NoContent)
                throw new ApiException(response.Status, $"on node {host}: {ModelJson.Read<ErrorReply>(response.Body).Message}");
        }
        catch (NodeUnreachableException silent)
        {
            throw new ApiException(
                503, $"remove {name}: {silent.Message}. If it is gone for good, run \"orch node rm --force {host}\" first", inner: silent);
        }

        await request.ReplyAsync(StatusCodes.Status204NoContent);
    }
}
