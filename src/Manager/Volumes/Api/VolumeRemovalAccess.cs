using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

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

    /// <summary>Whether the volume's node has reported that it does not have the data.</summary>
    public bool HasLostData(string volume) => access.State.Volumes.GetValueOrDefault(volume) is { HasLostData: true };

    /// <summary>Ends the record of a volume whose node was removed, or has lost the data.</summary>
    public Task ForgetAsync(string volume, ApiRequest request) =>
        access.ProposeAsync(new ForgetVolume(volume) { At = access.Now }, request);
}
