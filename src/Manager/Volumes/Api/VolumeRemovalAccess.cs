using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Volumes.Api;

/// <summary>The control plane's part in the removal of another node's volume. The daemon makes the calls to the nodes.</summary>
public sealed class VolumeRemovalAccess(ISwarmNode node, TimeProvider time)
{
    private readonly ClusterAccess access = new(node, time);

    /// <exception cref="ApiException">This node is not a manager, or the reference does not name exactly one node.</exception>
    public Node FindNode(string reference) => ClusterLookup.Node(access.State, reference);

    /// <summary>The protected stack that uses this volume of the node; null if none does.</summary>
    public string? FindProtectedStack(NodeId holder, string volume)
    {
        var state = access.State;
        return MountedVolumeNames.ListUses(state, holder, [volume])
            .Select(use => use.Service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel))
            .FirstOrDefault(stack => LossPlan.IsProtected(state, stack));
    }

    /// <summary>A service that mounts this volume of the node, and that an operator has stopped or scaled to zero.</summary>
    public string? FindStoppedService(NodeId holder, string volume) => MountedVolumeNames.ListUses(access.State, holder, [volume])
        .Select(use => use.Service)
        .FirstOrDefault(service => service is { IsStopped: true } or { AutoscaleStatus: null, Spec.Mode.Replicated.Replicas: 0 })
        ?.Spec.Name;

    /// <summary>Whether the volume's node has reported that it does not have the data.</summary>
    public bool HasLostData(string volume) => access.State.Volumes.GetValueOrDefault(volume) is { HasLostData: true };

    /// <summary>
    /// Deletes a volume or a copy for a deployer, on every node that has it. The data of an ordinary stack may be all that a team has, so
    /// only that of the deployer's previews can be meant.
    /// </summary>
    /// <exception cref="ApiException">403 for any other name, and 409 while the volume is in use.</exception>
    public async Task RemoveOfPreviewAsync(string name, ApiRequest request)
    {
        await access.FreshAsync(request.Stop);
        var (state, user) = (access.State, request.Deployer!.Spec);
        ApiUser.Demand(state.Lifetimes.Values.Where(one => new ExpiringVolumes(one).HasName(name))
            .Select(one => LifetimeRights.RefuseSuspended(state, user, one.Stack)));
        var previews = state.Lifetimes.Values.Where(one => !one.IsSuspended && user.HasStack(one.Stack))
            .Select(one => new ExpiringVolumes(one)).ToList();
        var lists = previews.Count > 0 && access.Manager.NodeVolumes is { } nodes
            ? await nodes.ListAsync(state, [.. state.Nodes.Values], request.Stop)
            : [];
        var holders = lists.Where(list => list.Usage?.Volumes.Any(IsMeant) == true).Select(list => state.Nodes[list.NodeId]).ToList();
        if (holders.Count == 0)
        {
            throw previews.Exists(preview => preview.HasName(name))
                ? new ApiException(404, $"get {name}: no node that responds has such a volume")
                : new ApiException(403, $"volume {name} is not of a preview of user {user.Name}: only an admin can delete it");
        }

        if (holders.SelectMany(holder => MountedVolumeNames.ListUses(state, holder.Id, [name])).FirstOrDefault().Service is { } service)
            throw new ApiException(409, $"remove {name}: volume is in use by service {service.Spec.Name}");
        request.BeginChange();
        foreach (var holder in holders)
        {
            if (await access.Manager.NodeVolumes!.RemoveAsync(state, holder, name, request.Stop) is { } error)
                throw new ApiException(409, $"on node {VolumeReasons.Hostname(state, holder.Id)}: {error}");
        }

        bool IsMeant(Volume volume) => volume.Name == name && previews.Exists(preview => preview.Includes(volume));
    }

    /// <summary>Ends the record of a volume whose node was removed, or has lost the data.</summary>
    public Task ForgetAsync(string volume, ApiRequest request) =>
        access.ProposeAsync(new ForgetVolume(volume) { At = access.Now }, request);
}
